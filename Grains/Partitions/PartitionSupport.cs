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
    private readonly GrainInterfaceType _linkMarker = interfaces.GetGrainInterfaceType(typeof(Links.ILinkedSlaveGrain));
    private readonly GrainInterfaceType _queueMarker = interfaces.GetGrainInterfaceType(typeof(Allocation.IHoldsGrain));
    private readonly GrainInterfaceType _changesMarker = interfaces.GetGrainInterfaceType(typeof(Registrar.IRegistryViewGrain));

    public bool IsComplete => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_marker));

    internal bool PlannerFinishesDrains => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_drainMarker));

    /// <summary>An older service scheduler would drop the newer fields of <c>publish</c>.</summary>
    internal bool HasEdgeFeatures => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_edgeMarker));

    /// <summary>An older silo would take a relayed call for one of a silo, and check no rights.</summary>
    internal bool TakesLinks => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_linkMarker));

    /// <summary>An older service scheduler would destroy the volumes of a pruned service. Links came in the same release.</summary>
    internal bool Prunes => TakesLinks;

    /// <summary>An older silo would drop files, templates and mounts, and start no job for a deployment.</summary>
    internal bool PreparesTasks => TakesLinks;

    /// <summary>An older silo would drop arrays, priorities and dependencies between runs, and know no holds.</summary>
    internal bool HasQueue => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_queueMarker));

    /// <summary>An older silo does not say which slaves have changed, so readers must ask them all.</summary>
    internal bool LogsSlaveChanges => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_changesMarker));

    /// <summary>An older registrar would leave no tombstone of a chosen framework ID.</summary>
    internal bool TakesChosenIds => manifests.Current.Silos.Values.All(silo => silo.Interfaces.ContainsKey(_idsMarker));
}
