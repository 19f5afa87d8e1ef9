namespace MesosOrleans.Services.Definitions;

/// <summary>
/// Undoes a deployment that has ended. A service that it created stays, because deleting it would destroy data, and a service that it
/// deleted has no version to go back to.
/// </summary>
internal static class DeploymentUndo
{
    public static bool HasEarlierVersion(DeploymentAction action) =>
        action.Type is DeploymentActionType.Restart or DeploymentActionType.Scale;

    /// <summary>What one of the deployment's services goes back to, or null if it has changed since or has nothing that served.</summary>
    public static ServiceDefinition? TargetOf(
        Deployment deployment, DeploymentAction action, ServiceStatus service, IReadOnlyList<ServiceDefinition> versions)
    {
        var current = service.Definition;
        var made = versions.FirstOrDefault(one => one.Version == deployment.Version);
        var former = versions.FirstOrDefault(one => one.Version == action.From);
        if (former is null || made is null || !ServiceRollback.HasSameSettings(made, current)) return null;

        var isLatest = current.Version == deployment.Version;
        if (action.Type == DeploymentActionType.Scale && !isLatest) return null;

        // A correction may follow a file that never ran, and then both are undone.
        var earlier = versions.Where(one => one.Version <= former.Version).OrderByDescending(one => one.Version);
        var config = ServiceRollback.Proven(service, earlier, []).FirstOrDefault();
        if (config is null) return null;

        config = config.WithLiveSettingsOf(former).WithBackupOf(current);
        var count = isLatest ? former : current;
        return config.EveryAgent == count.EveryAgent ? config with { Instances = count.Instances } : config;
    }

    /// <summary>The deployment that gave a service its configuration, if a user's file changed further services in it.</summary>
    public static Deployment? SharedOrigin(
        ServiceDefinition current, IEnumerable<ServiceDefinition> versions, IEnumerable<Deployment> history)
    {
        var since = ServiceRollback.SettingsSince(current, versions);
        var origin = history.FirstOrDefault(one => one.Version == since);
        return origin is { Reverts: null, Actions.Length: > 1 } ? origin : null;
    }

    /// <summary>A script that rolls back each service of a file in turn must not roll the file forward again.</summary>
    public static bool WasRolledBackWithAnother(ServiceDefinition current, IEnumerable<Deployment> history) =>
        history.FirstOrDefault() is { RolledBackFor: { } named } last && named != current.Id && last.Version == current.Version;
}
