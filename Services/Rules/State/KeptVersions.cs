namespace MesosOrleans.Services;

/// <summary>Chooses the versions of a service that no number of scalings or restarts pushes out.</summary>
internal static class KeptVersions
{
    /// <summary>So many of the latest settings can be named in a rollback.</summary>
    private const int SettingsKept = 10;

    /// <summary>The newest version of each of the latest settings. A restart makes a configuration, but no new settings.</summary>
    public static IEnumerable<ServiceDefinition> OfLatestSettings(ServiceState service)
    {
        ServiceDefinition? newer = null;
        var found = 0;
        foreach (var config in ConfigsOf(service).TakeWhile(_ => found < SettingsKept))
        {
            if (newer is not null && DefinitionComparer.HasSameConfig(newer, config)) continue;

            newer = config;
            found++;
            yield return config;
        }
    }

    /// <summary>The previous settings, and the previous ones that have served. A plain rollback returns to one of them.</summary>
    public static IEnumerable<ServiceDefinition> ForRollback(ServiceState service)
    {
        var others = ConfigsOf(service).Where(config => !DefinitionComparer.HasSameConfig(config, service.Definition));
        var served = others.Where(config => service.Record.ServedConfigs.Contains(config.ConfigVersion));
        return others.Take(1).Concat(served.Take(1));
    }

    private static IEnumerable<ServiceDefinition> ConfigsOf(ServiceState service) =>
        service.Versions.DistinctBy(version => version.ConfigVersion);
}
