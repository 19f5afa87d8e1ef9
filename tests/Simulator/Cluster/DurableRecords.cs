using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Maintenance;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>
/// What outlives every silo: the registry (the log under it has a simulation of its own, so here it is one value), the list of frameworks, and each framework's state, which is written only over the version
/// that was read.
/// </summary>
internal sealed class DurableRecords(ClusterMachinery machinery, bool strict, ClusterModel model, SimulatedWorld world) : IFrameworkList
{
    private readonly HashSet<FrameworkId> _endedFrameworks = [];
    private readonly Dictionary<FrameworkId, (FrameworkState State, int Version)> _states = [];
    private readonly Dictionary<SlaveId, SlaveRetention> _retention = [];
    private (Registry? Of, IReadOnlyList<SlaveId> Slaves) _order = (null, []);

    public Registry Registry { get; private set; } = Registry.Empty;

    /// <summary>Those of the registry, in an order that is the same in each run of a seed.</summary>
    public IReadOnlyList<SlaveId> Slaves => _order.Of == Registry
        ? _order.Slaves
        : (_order = (Registry, [.. Registry.Slaves.Keys.OrderBy(slave => slave.Value, StringComparer.Ordinal)])).Slaves;

    public Dictionary<SlaveId, DateTimeOffset> Unreachable { get; } = [];

    /// <summary>The records that take machines out of service.</summary>
    public RecordTable Table { get; set; } = RecordTable.Empty;

    public HashSet<FrameworkId> Frameworks { get; } = [];

    /// <summary>The log's records of frameworks, and their tombstones. The values are empty.</summary>
    public RecordTable FrameworkRecords { get; private set; } = RecordTable.Empty;

    public MasterIdentity Identity { get; } = new("19700101-000000-0-0-0");

    ImmutableArray<FrameworkId> IFrameworkList.Frameworks => [.. Frameworks];

    IReadOnlyDictionary<FrameworkId, string> IFrameworkList.Owners => ImmutableDictionary<FrameworkId, string>.Empty;

    /// <summary>The newest activation of the registrar: the log takes nothing from others.</summary>
    public RegistrarActivation? Registrar { get; set; }

    public HashSet<SlaveId> Deactivated { get; } = [];

    /// <summary>The maintenance schedule, by host name.</summary>
    public Dictionary<string, MaintenanceNotice> Schedule { get; } = [];

    /// <summary>When the log has no quorum.</summary>
    public (TimeSpan From, TimeSpan Until) Stall { get; set; }

    public bool IsStalled => world.Now < Stall.Until;

    public bool IsRestored { get; private set; }

    /// <summary>Takes a backup, and returns what restores it.</summary>
    public Action Backup()
    {
        var (registry, retention, restoreModel) = (Registry, _retention.ToList(), model.Backup());
        var frameworks = Frameworks.Select(id => (id, Read(id).State)).Where(framework => framework.State.Info is not null).ToList();
        var frameworkRecords = FrameworkRecords;
        return () =>
        {
            (Registry, Registrar, IsRestored) = (registry, null, true);
            restoreModel();
            Unreachable.Clear();
            _retention.Clear();
            retention.ForEach(pair => _retention[pair.Key] = pair.Value with { UnreachableSince = null });
            _states.Clear();
            Frameworks.Clear();
            FrameworkRecords = frameworkRecords;
            foreach (var (id, state) in frameworks)
            {
                state.Scheduler = Guid.Empty;
                _states[id] = (state.CopyForLog(), 1);
                Frameworks.Add(id);
            }
        };
    }

    public RegistryVerdict Apply(RegistryOperation operation)
    {
        (Registry, var verdict) = machinery.Apply(Registry, operation, strict);
        model.Registered(Registry, operation, verdict);
        if (operation is RegistryOperation.Remove)
            Retain(operation.Slave, SlaveRetention.None);
        return verdict;
    }

    public SlaveRetention RetentionOf(SlaveId slave) => _retention.GetValueOrDefault(slave, SlaveRetention.None);

    public void Retain(SlaveId slave, SlaveRetention record)
    {
        _retention[slave] = record;
        if (record.UnreachableSince is { } since)
        {
            if (Unreachable.TryAdd(slave, since))
                model.OutageBegins(slave, record);
        }
        else if (Unreachable.Remove(slave))
        {
            model.OutageEnds(slave);
        }
    }

    public void AddFramework(FrameworkId framework)
    {
        if (_endedFrameworks.Contains(framework))
            model.Violate(7, $"{framework} has ended, and its ID is listed again");
        Frameworks.Add(framework);
    }

    public void RemoveFramework(FrameworkId framework)
    {
        var writes = FrameworkAdmissions.PlanRemoval(framework, FrameworkRecords, [], () => throw new NotSupportedException());
        FrameworkRecords = FrameworkRecords.With(writes);
        Frameworks.Remove(framework);
        if (!writes.IsEmpty)
            _endedFrameworks.Add(framework);
    }

    public (FrameworkState State, int Version) Read(FrameworkId framework) =>
        _states.TryGetValue(framework, out var stored) ? (stored.State.Copy(), stored.Version) : (new FrameworkState(), 0);

    /// <summary>Writes over a version. False: another one is there.</summary>
    public bool Write(FrameworkId framework, FrameworkState state, int version)
    {
        if (_states.TryGetValue(framework, out var stored) ? stored.Version != version : version != 0)
            return false;
        _states[framework] = (state.Copy(), version + 1);
        var kind = RecordKinds.Framework.Name;
        if (state.Info is not null && Frameworks.Contains(framework) && FrameworkRecords.Find(kind, framework.Value) is null)
            FrameworkRecords = FrameworkRecords.With([FrameworkRecords.Next(kind, framework.Value, [])]);
        return true;
    }
}
