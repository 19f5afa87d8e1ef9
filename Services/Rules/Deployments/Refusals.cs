namespace MesosOrleans.Services;

internal static class Refusals
{
    public static ServiceResult Of(ServiceRefusal refusal, string message) => new() { Refusal = refusal, Message = message };

    public static ServiceResult Invalid(string path, string message) => Of(ServiceRefusal.Invalid, message) with { Path = path };

    public static ServiceResult UnknownService(string id) => Of(ServiceRefusal.NotFound, $"App '{id}' does not exist");

    public static ServiceResult UnknownDeployment(string id) => Of(ServiceRefusal.NotFound, $"DeploymentPlan {id} does not exist");

    public static ServiceResult Locked(IEnumerable<string> deployments) => new()
    {
        Refusal = ServiceRefusal.Locked,
        Message = "App is locked by one or more deployments. Wait for them to end, or override them with force.",
        LockedBy = [.. deployments],
    };
}
