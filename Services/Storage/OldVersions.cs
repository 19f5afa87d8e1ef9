namespace MesosOrleans.Services;

/// <summary>
/// What of the services can give way: the versions of a configuration that was replaced. Those that a copy runs stay, and so do those to
/// which a failed update or a plain rollback would return.
/// </summary>
internal sealed class OldVersions(ServiceTable table, StorageLedger ledger) : IEndedWorkSource
{
    /// <summary>The present configuration, and the one before.</summary>
    private const int ConfigsKept = 2;

    public IEnumerable<EndedWork> Find(DateTimeOffset until) => table.Services.Values
        .Where(service => service is { Versions.Length: > ConfigsKept, Lock: null, Record.IsDeleted: false })
        .SelectMany(Find)
        .Where(work => work.EndedAt <= until);

    private static HashSet<DateTimeOffset?> ConfigsInUse(ServiceState service)
    {
        var record = service.Record;
        DateTimeOffset?[] named = [record.StableVersion, record.CanaryBase, record.Hold?.Version];
        var versions = service.Copies.Select(copy => (DateTimeOffset?)copy.Task.Version).Concat(named).Distinct();
        var configs = versions.Select(service.Find).Concat(KeptVersions.ForRollback(service)).Select(version => version?.ConfigVersion);
        return [.. configs, .. record.ServedConfigs.TakeLast(ConfigsKept)];
    }

    private IEnumerable<EndedWork> Find(ServiceState service)
    {
        var inUse = ConfigsInUse(service);
        var newestFirst = service.Versions.GroupBy(version => version.ConfigVersion).ToList();
        for (var index = newestFirst.Count - 1; index >= ConfigsKept; index--)
        {
            var config = newestFirst[index];
            if (inUse.Contains(config.Key)) continue;

            var replacedAt = newestFirst[index - 1].Last().Version;
            yield return new(replacedAt, Loss.History, [.. config.Select(HoldingOf)], _ => table.ForgetConfig(service, config.Key));
        }
    }

    private Holding HoldingOf(ServiceDefinition version)
    {
        var key = ServiceRecords.KeyOf(version);
        var bytes = ledger.BytesOf(ServiceRecords.Version, key) + ledger.BytesOf(ServiceRecords.Scale, key);
        return new(version.Principal, SharedPool.ServiceBytes, bytes);
    }
}
