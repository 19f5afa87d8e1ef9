namespace MesosOrleans.Services;

/// <summary>
/// Chooses what a service goes back to. The configuration is one that has served. The number of copies and the live settings are
/// those from before the change, so what the user set separately stays.
/// </summary>
internal static class RevertTargets
{
    /// <summary>Returns null if the service stays as it is.</summary>
    public static ServiceEdit? AfterFailure(ServiceState service, DeploymentAction action)
    {
        // The services that go back may need a pruned one, whatever its own policy says.
        if (action.Type == DeploymentActionType.Stop && service.Record.KeepsVolumes)
        {
            return Edit(service, service.Served ?? service.Definition, service.Definition);
        }

        if (!service.Definition.Update.AutoRevert || service.Served is not { } served
            || (!service.Record.IsDeleted && served.ConfigVersion == service.Definition.ConfigVersion))
        {
            return null;
        }

        var before = action.Type == DeploymentActionType.Restart ? service.Find(action.From) : null;
        return Edit(service, served, before ?? service.Definition);
    }

    /// <summary>A forced change may have replaced a configuration that never became available. Undoing it skips that one.</summary>
    public static ServiceEdit Undo(ServiceState service, Deployment deployment, DeploymentAction action)
    {
        if (service.Find(action.From) is not { } former)
        {
            return new() { Id = service.Id };
        }

        var proven = service.Find(service.Record.CanaryBase) ?? (deployment.Reverts is null ? service.Served : null);
        return Edit(service, action.Type == DeploymentActionType.Stop ? former : proven ?? former, former);
    }

    private static ServiceEdit Edit(ServiceState service, ServiceDefinition config, ServiceDefinition before)
    {
        var target = config.WithLiveSettingsOf(before).WithBackupOf(service.Definition);
        if (config.EveryAgent == before.EveryAgent) target = target with { Instances = before.Instances };

        return new() { Id = config.Id, Definition = target };
    }
}
