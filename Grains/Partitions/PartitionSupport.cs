using Orleans.Metadata;

namespace MesosOrleans.Partitions;

/// <summary>
/// Says whether every silo knows unreachable agents. A silo of 0.1.0 would take one back without killing its lost tasks, so agents are
/// removed instead until a rolling upgrade is complete. The census after a failover waits for the same condition.
/// </summary>
public sealed class PartitionSupport(IClusterManifestProvider manifests, GrainInterfaceTypeResolver interfaces)
{
    private readonly GrainInterfaceType _marker = interfaces.GetGrainInterfaceType(typeof(IRetentionGrain));
    private readonly GrainInterfaceType _drainMarker = interfaces.GetGrainInterfaceType(typeof(Machines.IDrainRecordsGrain));
    private readonly GrainInterfaceType _idsMarker = interfaces.GetGrainInterfaceType(typeof(Registrar.IChosenIdsGrain));
    private readonly GrainInterfaceType _edgeMarker = interfaces.GetGrainInterfaceType(typeof(Routing.IAccessLogGrain));

    public bool IsComplete => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_marker));

    internal bool PlannerFinishesDrains => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_drainMarker));

    /// <summary>An older service scheduler would drop the newer fields of <c>publish</c>.</summary>
    internal bool HasEdgeFeatures => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_edgeMarker));

    /// <summary>An older registrar would leave no tombstone of a chosen framework ID.</summary>
    internal bool TakesChosenIds => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_idsMarker));
}
