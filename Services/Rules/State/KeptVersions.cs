namespace MesosOrleans.Services;

/// <summary>Chooses the versions of a service that no number of scalings or restarts pushes out.</summary>
internal static class KeptVersions
{
    private const int ChangesKept = 10;

    /// <summary>The versions before and after each of the latest changes of settings. A rollback and a deployment name those.</summary>
    public static IEnumerable<ServiceDefinition> AroundChanges(ServiceState service) => service.Versions.Zip(service.Versions.Skip(1))
        .Where(pair => !HasSameSettings(pair.First, pair.Second))
        .Take(ChangesKept)
        .SelectMany(pair => new[] { pair.First, pair.Second });

    /// <summary>The previous settings, and the previous ones that have served. A plain rollback returns to one of them.</summary>
    public static IEnumerable<ServiceDefinition> ForRollback(ServiceState service)
    {
        var others = ConfigsOf(service).Where(config => !DefinitionComparer.HasSameConfig(config, service.Definition));
        var served = others.Where(config => service.Record.ServedConfigs.Contains(config.ConfigVersion));
        return others.Take(1).Concat(served.Take(1));
    }

    /// <summary>A restart makes a configuration, but no new settings.</summary>
    private static bool HasSameSettings(ServiceDefinition one, ServiceDefinition other) => DefinitionComparer.AreEqual(one.Live, other.Live)
        && (one.ConfigVersion == other.ConfigVersion || DefinitionComparer.HasSameConfig(one, other));

    private static IEnumerable<ServiceDefinition> ConfigsOf(ServiceState service) =>
        service.Versions.DistinctBy(version => version.ConfigVersion);
}
