namespace MesosOrleans.Services;

/// <summary>Keeps the names, users and roles of work that a principal may not see out of its refusals.</summary>
internal static class HiddenWork
{
    public const string Service = "another team's service";

    /// <summary>As <see cref="IServiceAccess.Refusal"/>, for a stored definition, which the request did not give.</summary>
    public static string? RefusalForStored(this IServiceAccess access, string? principal, TaskTemplate task, bool hasVolumes)
    {
        var refusal = access.Refusal(principal, task, hasVolumes);
        if (refusal is null || access.Shows(principal, task)) return refusal;
        return "Not authorized: the request would change a service or job of another owner, for which --acls denies run_tasks, "
            + $"register_frameworks or its volumes to principal {principal ?? "(nobody)"}";
    }
}
