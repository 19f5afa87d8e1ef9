namespace MesosOrleans.Silo.Security;

/// <summary>The revisions that one silo has in force, and the keys of secrets that it shares with the others.</summary>
[GenerateSerializer, Immutable, Alias("mesos.SiloSyncReport")]
internal sealed record SiloSyncReport([property: Id(0)] long Access, [property: Id(1)] long Secrets, [property: Id(2)] string[] Keys);

/// <summary>Only silos may call it. It stores nothing, so keys pass between silos without entering a database.</summary>
[Alias("mesos.ISiloSyncGrain")]
internal interface ISiloSyncGrain : IGrainWithIntegerKey
{
    /// <summary>Returns the last report of each active silo, and an empty one for a silo that has made none.</summary>
    [Alias("Exchange")]
    Task<SiloSyncReport[]> Exchange(SiloAddress silo, SiloSyncReport report);
}

[GrainType("silo-sync")]
internal sealed class SiloSyncGrain(ISiloStatusOracle silos) : Grain, ISiloSyncGrain
{
    private Dictionary<SiloAddress, SiloSyncReport> _reports = [];

    public Task<SiloSyncReport[]> Exchange(SiloAddress silo, SiloSyncReport report)
    {
        _reports[silo] = report;
        _reports = silos.GetApproximateSiloStatuses(onlyActive: true).Keys
            .ToDictionary(one => one, one => _reports.GetValueOrDefault(one) ?? new(0, 0, []));
        return Task.FromResult(_reports.Values.ToArray());
    }
}
