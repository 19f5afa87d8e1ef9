namespace MesosOrleans.Services;

/// <summary>
/// Stores versions so that those of one configuration share a definition. The oldest of a configuration stays whole, and so does the
/// service's newest version.
/// </summary>
internal sealed class VersionStore
{
    public const int VersionsKept = 50;

    private readonly HashSet<string> _scaled = [];

    /// <summary>The oldest version of the configuration, which holds its definition.</summary>
    public static ServiceDefinition BaseOf(ServiceState service, ServiceDefinition version) =>
        service.Versions.Last(one => one.ConfigVersion == version.ConfigVersion);

    /// <summary>Each service's versions, newest first.</summary>
    public ILookup<string, ServiceDefinition> Load(IStoredRecords stored, Turn turn)
    {
        var whole = stored.All(ServiceRecords.Version).Values.ToList();
        var bases = whole.OrderBy(one => one.Version).ToLookup(one => (one.Id, one.ConfigVersion));
        foreach (var (key, scaled) in stored.All(ServiceRecords.Scale))
        {
            if (bases[(scaled.Id, scaled.ConfigVersion)].FirstOrDefault() is { } shared && shared.Version < scaled.Version)
            {
                _scaled.Add(key);
                whole.Add(Expand(shared, scaled));
            }
            else
            {
                // Format 3 can have such a record without its base.
                turn.Delete(ServiceRecords.Scale, key);
            }
        }

        return whole.OrderByDescending(one => one.Version).ToLookup(one => one.Id);
    }

    public void Add(ServiceState service, ServiceDefinition version, Turn turn)
    {
        DateTimeOffset?[] named = [service.Record.StableVersion, service.Record.CanaryBase, service.Lock?.Action.From];
        var used = service.Copies.Select(copy => (DateTimeOffset?)copy.Task.Version)
            .Concat([.. named, service.Served?.Version]).ToHashSet();
        service.Versions = [version, .. service.Versions];
        turn.Put(ServiceRecords.Version, ServiceRecords.KeyOf(version), version);

        if (service.Versions.Length > VersionsKept)
        {
            var wanted = KeptVersions.AroundChanges(service).Concat(KeptVersions.ForRollback(service));
            used.UnionWith(wanted.Select(one => (DateTimeOffset?)one.Version));
        }

        var kept = service.Versions.Where((one, index) => index < VersionsKept || used.Contains(one.Version))
            .SelectMany(one => new[] { one.Version, BaseOf(service, one).Version }).ToHashSet();
        Forget(service, [.. service.Versions.Where(old => !kept.Contains(old.Version))], turn);

        foreach (var (index, old) in service.Versions.Index().Skip(1))
        {
            var (shared, key) = (BaseOf(service, old), ServiceRecords.KeyOf(old));
            if (shared.Version != old.Version && _scaled.Add(key))
            {
                var scaled = Shrink(old);
                turn.Delete(ServiceRecords.Version, key);
                turn.Put(ServiceRecords.Scale, key, scaled);
                service.Versions = service.Versions.SetItem(index, Expand(shared, scaled));
            }
        }
    }

    /// <summary>Stores a version again under its own time. Only a field of <see cref="ScaledVersion"/> may differ.</summary>
    public void Replace(ServiceState service, ServiceDefinition version, Turn turn)
    {
        service.Versions = [.. service.Versions.Select(one => one.Version == version.Version ? version : one)];
        var key = ServiceRecords.KeyOf(version);
        if (_scaled.Contains(key)) turn.Put(ServiceRecords.Scale, key, Shrink(version));
        else turn.Put(ServiceRecords.Version, key, version);
    }

    public void Forget(ServiceState service, List<ServiceDefinition> versions, Turn turn)
    {
        foreach (var key in versions.Select(ServiceRecords.KeyOf))
        {
            if (_scaled.Remove(key)) turn.Delete(ServiceRecords.Scale, key);
            else turn.Delete(ServiceRecords.Version, key);
        }

        service.Versions = service.Versions.RemoveRange(versions);
    }

    private static ScaledVersion Shrink(ServiceDefinition version) =>
        new(version.Id, version.Version, version.ConfigVersion, version.Instances, version.Principal) { Live = version.Live };

    private static ServiceDefinition Expand(ServiceDefinition shared, ScaledVersion scaled) => shared with
    {
        Version = scaled.Version,
        LastScalingAt = scaled.Version,
        Instances = scaled.Instances,
        Principal = scaled.Principal,
        Live = scaled.Live,
    };
}
