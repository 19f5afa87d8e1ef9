using System.Text.Json.Nodes;

namespace MesosOrleans.Services.Definitions;

/// <summary>Chooses the version that a rollback goes to.</summary>
internal static class ServiceRollback
{
    // Undoing any other deployment would delete a new service with its data, or return to a failed version.
    public static bool Undoes(Deployment deployment) => deployment is { State: DeploymentState.Running, Reverts: null }
        && deployment.Actions.All(action => action.Type != DeploymentActionType.Start);

    /// <summary>The running deployment that a rollback of this service undoes. Another service's rollback goes on.</summary>
    public static Deployment? RunningOf(string id, IEnumerable<Deployment> history) =>
        history.FirstOrDefault(one => Undoes(one) && (one.RolledBackFor ?? id) == id);

    public static bool HasSameSettings(ServiceDefinition one, ServiceDefinition other) =>
        JsonNode.DeepEquals(AppWriter.WriteSettings(one with { Instances = other.Instances }), AppWriter.WriteSettings(other));

    /// <summary>With <c>everyAgent</c> the number of copies means something else, unless it is 0.</summary>
    public static ServiceDefinition AtScaleOf(ServiceDefinition current, ServiceDefinition version) =>
        version.EveryAgent == current.EveryAgent || current.Instances == 0 ? version with { Instances = current.Instances } : version;

    /// <summary>The version that brought the current settings. Later ones have only scaled or restarted the service.</summary>
    public static DateTimeOffset SettingsSince(ServiceDefinition current, IEnumerable<ServiceDefinition> versions) =>
        versions.OrderByDescending(one => one.Version).TakeWhile(one => HasSameSettings(one, current)).LastOrDefault(current).Version;

    /// <summary>
    /// The newest version with other settings, at the current scale. Versions that only scaled or restarted are skipped. The live settings
    /// stay, unless they are all that differs. Even then the backups stay as they are.
    /// </summary>
    public static ServiceDefinition? Previous(ServiceDefinition current, IEnumerable<ServiceDefinition> versions)
    {
        var previous = versions
            .Where(old => old.Version < current.Version).OrderByDescending(old => old.Version)
            .Select(old => AtScaleOf(current, old))
            .FirstOrDefault(old => !JsonNode.DeepEquals(AppWriter.WriteSettings(old), AppWriter.WriteSettings(current)));
        if (previous is null) return null;

        var kept = previous.WithLiveSettingsOf(current);
        return HasSameSettings(kept, current) ? previous.WithBackupOf(current) : kept;
    }

    /// <summary>Leaves out the versions whose deployment is known to have failed or been cancelled.</summary>
    public static IEnumerable<ServiceDefinition> WithoutFailed(IEnumerable<ServiceDefinition> versions, IEnumerable<Deployment> history) =>
        versions.ExceptBy(
            history.Where(one => one.State is DeploymentState.Failed or DeploymentState.Cancelled).Select(one => one.Version),
            version => version.Version);

    /// <summary>The versions whose configuration has served. A service that has never had a copy goes by its deployments.</summary>
    public static IEnumerable<ServiceDefinition> Proven(
        ServiceStatus service, IEnumerable<ServiceDefinition> versions, IEnumerable<Deployment> history) => service.ServedConfigs.IsEmpty
        ? WithoutFailed(versions, history)
        : versions.Where(version => service.ServedConfigs.Contains(version.ConfigVersion));
}
