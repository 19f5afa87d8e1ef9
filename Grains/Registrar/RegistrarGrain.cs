using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Maintenance;
using MesosOrleans.Metrics;
using MesosOrleans.Partitions;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Storage;
using static MesosOrleans.Registrar.RegistrarEvents;

namespace MesosOrleans.Registrar;

/// <summary>
/// Recovers the registry's log, and passes each call to the part that serves it. The grain is reentrant, so that operations which arrive
/// during an append share the next one; the log keeps their order. After a failure of the log, the next call makes a new activation.
/// </summary>
[GrainType("registrar"), Reentrant]
internal sealed class RegistrarGrain(
    [FromKeyedServices(GrainStorageNames.Frameworks)] IGrainStorage storage, RegistryMigration migration, RecordCodec codec,
    MasterDowntime downtime, RegistrarLogFactory makeStore, MasterIdentity identity, MasterLocation location, MasterInstruments instruments,
    RegistrarInstruments registrarInstruments, MasterSettings settings, ISiloStatusOracle silos, ISiloEnd end, TimeProvider time,
    ILogger<RegistrarGrain> log) : Grain, IRegistrarGrain, IInternalRegistrarGrain, IDisposable
{
    /// <summary>A recovery waits this long for the cluster database, and then goes on with the frameworks in the log.</summary>
    private static readonly TimeSpan IndexTimeout = TimeSpan.FromSeconds(2);

    private RegistrarLogStore _store = null!;
    private MasterInfo _master = null!;
    private ActiveRegistry _registry = null!;
    private ScheduleNotifier _schedule = null!;
    private RetentionStore _retention = null!;
    private SlaveRoster _slaves = null!;
    private FrameworkRoster _frameworks = null!;
    private RecoveryRunner _recovery = null!;
    private RegistryViews _views = null!;

    private FrameworkIndexStore Index => field ??= new(new(storage, "frameworks", GrainContext.GrainId));

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        // Any client can have a grain activated, and a second registrar would take the log from the first.
        if (this.GetPrimaryKeyString() != GrainKeys.Pool)
            throw new InvalidOperationException($"the cluster's only registrar has the key '{GrainKeys.Pool}'");

        // A silo that was declared dead would take the log from the live registrar each time that one has recovered.
        if (downtime.IsIsolated)
            throw new InvalidOperationException("this silo reaches neither the cluster database nor most other silos; ask another");

        _store = await makeStore(cancellationToken);
        await Recover(cancellationToken);
        _master = new MasterInfo
        {
            Id = identity.MasterId,
            Ip = location.Ip,
            Port = location.Port,
            Hostname = location.Hostname,
            Pid = $"master@{location.Ip}:{location.Port}",
            Domain = settings.Domain,
            ElectedAt = time.GetUtcNow(),
        };
        CreateParts();
        registrarInstruments.Show(Measure);
        LogRecovered(log, _store.Current.Slaves.Count, _store.Current.Removed.Count, Index.Frameworks.Length);
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _schedule.Stop();
        registrarInstruments.Hide(Measure);
        // With the write, which could else come after the next activation has read the list.
        await Task.WhenAll(_registry.Close(), _frameworks.PendingWrite);
    }

    public void Dispose() => Index.Dispose();

    public Task<AdmitAnswer> Admit(Guid registrationId, SlaveInfo info) => _slaves.Admit(registrationId, info);

    public async Task<AdmitAnswer> Readmit(Guid operationId, SlaveInfo info, Epoch holder) =>
        (await _slaves.ReadmitAll([new(operationId, info, holder)]))[0].UnlessForbidden();

    public Task<ImmutableArray<AdmitAnswer>> ReadmitAll(ImmutableArray<Readmission> readmissions) => _slaves.ReadmitAll(readmissions);

    public Task<AdmitAnswer> Remove(Guid operationId, SlaveId slave, Guid? activation) => _slaves.Remove(operationId, slave, activation);

    public Task<AdmitAnswer> Await(SlaveId slave) => Task.FromResult(_slaves.Await(slave));

    public Task<SlaveInfo?> Find(SlaveId slave) => _slaves.Find(slave);

    public Task<ImmutableArray<SlaveId>> FindUnknown(ImmutableArray<SlaveId> slaves) => _slaves.FindUnknown(slaves);

    public Task<ImmutableArray<long>> ReadSessions(ImmutableArray<SlaveId> slaves) => Task.FromResult(_slaves.ReadSessions(slaves));

    public Task<SlaveRetention> ReadRetention(SlaveId slave) => _slaves.ReadRetention(slave);

    public Task<AdmitAnswer> UpdateRetention(SlaveId slave, SlaveRetention holdings, DateTimeOffset? endsOutage) =>
        _slaves.UpdateRetention(slave, holdings, endsOutage);

    public Task<AdmitAnswer> MarkUnreachable(SlaveId slave, Guid activation, SlaveRetention? holdings) =>
        _slaves.MarkUnreachable(slave, activation, holdings);

    public Task QueueRemoval(SlaveId slave)
    {
        _recovery.QueueRemoval(slave);
        return Task.CompletedTask;
    }

    public Task<FrameworkId> AddFramework(string? principal, bool early, FrameworkId? drawn) => _frameworks.Add(principal, early, drawn);

    public Task<string?> ClaimFramework(FrameworkId framework, string? principal) => _frameworks.Claim(framework, principal);

    public Task RemoveFramework(FrameworkId framework, FrameworkView? completed) => _frameworks.Remove(framework, completed);

    public Task<RegistryView> Read(bool brief, FrameworkId? awaited) => _views.Read(brief, awaited);

    Task<StampedRegistryView> IInternalRegistrarGrain.ReadStamped(Guid knownStamp) => _views.ReadStamped(knownStamp);

    public Task<ImmutableArray<RegistryRecord>> ReadRecords(ImmutableArray<(string Kind, string? Key)> selection) =>
        _views.ReadRecords(selection);

    Task<RecordPage> IInternalRegistrarGrain.ReadFirstPage(ImmutableArray<(string Kind, string? Key)> selection) =>
        _views.ReadFirstPage(selection);

    Task<RecordPage?> IInternalRegistrarGrain.ReadPage(Guid reading, int page) => Task.FromResult(_views.ReadPage(reading, page));

    public Task<bool> WriteRecords(ImmutableArray<RegistryRecord> writes) => _registry.Write(writes);

    public Task<MasterInfo> Lead() => Task.FromResult(_master);

    public Task<string?> Trouble() => Task.FromResult(_store.Trouble);

    public Task Wake()
    {
        if (!_registry.EndIfFailed()) _recovery.Wake();

        return Task.CompletedTask;
    }

    private async Task Recover(CancellationToken cancel)
    {
        try
        {
            var records = (await _store.Recover(cancel)).Records;
            try
            {
                var timeout = RegistryMigration.IsDone(records) ? IndexTimeout : Timeout.InfiniteTimeSpan;
                await Index.Load().WaitAsync(timeout, time, cancel);
            }
            catch (TimeoutException e) when (RegistryMigration.IsDone(records))
            {
                LogWithoutDatabase(log, e);
            }

            FrameworkRoster.Include(Index, codec, records);
            if (await migration.Plan(_store.Current, Index.Frameworks) is { IsEmpty: false } writes)
            {
                await _store.Write(writes, cancel);
            }
        }
        catch (Exception e)
        {
            if ((e.InnerException ?? e) is ForeignRegistryException foreign)
            {
                end.Refuse(foreign.Message);
            }

            // This activation never was, and no one else ends what its log holds.
            await _store.DisposeAsync();
            if (e is RegistrarAbortedException)
            {
                // A client lacks the assemblies of the log's exceptions, and would get a TypeLoadException in place of the reason.
                throw new InvalidOperationException($"the registrar could not recover; ask again: {e.Message}");
            }

            throw;
        }
    }

    private void CreateParts()
    {
        var silo = new RegistrarServices(GrainFactory, codec, settings, identity, downtime, instruments, time, log);
        var awaited = new SlaveRecovery(settings.SlaveReregisterTimeout, settings.RecoverySlaveRemovalLimit);
        var holders = new SlaveHolders();
        var rounds = new RecoveryRounds(awaited, holders);
        var members = new SiloLossWatch(silos, log);
        _registry = new(_store, DeactivateOnIdle, log) { Written = NoteWrites };
        _retention = new(_store, codec, _registry.Write);
        _schedule = new(() => _store.Current, codec, GrainFactory, time, log);
        _slaves = new(_registry, Index, _retention, _schedule, awaited, holders, rounds, silo);
        _frameworks = new(_registry, Index, members, DeactivateOnIdle, silo);
        _recovery = new(_registry, Index, _frameworks.Admissions, _retention, awaited, rounds, members, end, silo);
        _views = new(_registry, Index, _frameworks, _retention, _master, time);
    }

    private void NoteWrites(ImmutableArray<RegistryRecord> writes)
    {
        FrameworkRoster.Include(Index, codec, RecordTable.Empty.With(writes));
        _schedule.RecordWrites(writes);
    }

    private RegistrarFigures Measure()
    {
        var replicas = _store.Replicas;
        return new RegistrarFigures(
            _store.QueuedOperations,
            _store.Current.Bytes + RegistrySize.Of(_master),
            replicas.Count,
            replicas.Count(replica => replica.Metadata is not null),
            replicas.Count(replica => replica.Whole))
        { UnreachableSlaves = _retention.Unreachable.Count };
    }
}
