using MesosOrleans.Http;

namespace MesosOrleans.AgentHost.Http.Access;

/// <summary>Who may ask which endpoint of an agent, once <c>--authenticate_http</c> is given. An endpoint that is not here is for nobody then.</summary>
internal static class AgentRoutes
{
    public const string Api = "/slave(1)/api/v1";

    public static RouteRules Rules { get; } = new(new Dictionary<string, HttpAccess>
    {
        ["/slave(1)/health"] = HttpAccess.Open,
        ["/slave(1)/version"] = HttpAccess.Open,
        // Executors have no secret: what they may say is held by what the agent knows of them.
        ["/api/v1/executor"] = HttpAccess.Open,
        ["/slave(1)/api/v1/executor"] = HttpAccess.Open,

        ["/slave(1)/state.json"] = HttpAccess.Read,
        ["/slave(1)/state"] = HttpAccess.Read,
        ["/slave(1)/flags"] = HttpAccess.Read,
        ["/slave(1)/containers"] = HttpAccess.Read,
        [TaskCommandEndpoint.Route] = HttpAccess.Read,
        [ContainerizerDebugEndpoint.Route] = HttpAccess.Read,
        ["/slave(1)/access.json"] = HttpAccess.Read,
        ["/slave(1)/stats.json"] = HttpAccess.Read,
        ["/monitor/statistics.json"] = HttpAccess.Read,
        ["/monitor/statistics"] = HttpAccess.Read,
        ["/metrics/snapshot"] = HttpAccess.Read,
        ["/metrics"] = HttpAccess.Read,
        ["/files/*"] = HttpAccess.Read,
        ["/system/stats.json"] = HttpAccess.Read,
        ["/__processes__"] = HttpAccess.Read,
        ["/help/{**subject}"] = HttpAccess.Read,
        // Each call has a rule of its own besides.
        [Api] = HttpAccess.Read,
        ["/{*path:nonfile}"] = HttpAccess.Read,

        ["/logging/toggle"] = HttpAccess.Change,
        ["/profiler/start"] = HttpAccess.Change,
        ["/profiler/stop"] = HttpAccess.Change,
    });

    public static bool IsMetrics(string? path) =>
        path is "/metrics" or "/metrics/snapshot" or "/slave(1)/stats.json" or "/system/stats.json";
}
