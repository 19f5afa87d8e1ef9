using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Failover;
using MesosOrleans.Machines;
using MesosOrleans.Maintenance;
using MesosOrleans.Metrics;
using MesosOrleans.Partitions;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Storage;

namespace MesosOrleans.Registrar;

/// <summary>
/// Hosts the registry's log. Reentrant, so that operations which arrive while an append is in flight share the next one; the log itself keeps their order.
/// A failure of the log is final for the activation: the next call makes a new one, which recovers.
/// </summary>
[GrainType("registrar"), Reentrant]
public sealed partial class RegistrarGrain
    : Grain, IRegistrarGrain, IRegistryRecordsGrain, IRegistryPagesGrain, IRetentionGrain, ISlaveSessionsGrain, IRegistryViewGrain,
    IDisposable
{
    /// <summary>A recovery waits this long for the cluster database, and then goes on with the frameworks in the log.</summary>
    private static readonly TimeSpan IndexTimeout = TimeSpan.FromSeconds(2);

    private readonly FrameworkIndexStore _index;
    private readonly RegistryMigration _migration;
    private readonly RecordCodec _codec;
    private readonly MasterDowntime _downtime;
    private readonly RegistrarLogFactory _makeStore;
    private readonly MasterIdentity _identity;
    private readonly MasterLocation _location;
    private readonly MasterInstruments _instruments;
    private readonly RegistrarInstruments _registrarInstruments;
    private readonly MasterSettings _settings;
    private readonly TimeProvider _time;
    private readonly ILogger<RegistrarGrain> _log;
    private readonly SlaveHolders _holders = new();
    private readonly RecordReadings _readings = new();
    private readonly SlaveAdmissions _admissions;
    private RegistrarLogStore _store = null!;
    private ScheduleNotifier _schedule = null!;
    private RetentionStore _retention = null!;
    private MasterInfo _master = null!;
    private (Registry? Of, ImmutableArray<SlaveInfo> Slaves) _view = (null, []);
    private (ImmutableArray<SlaveInfo> Slaves, Guid Stamp) _stamped;
    private bool _hasGivenUp;

    public RegistrarGrain(
        [FromKeyedServices(GrainStorageNames.Frameworks)] IGrainStorage storage,
        RegistryMigration migration,
        RecordCodec codec,
        MasterDowntime downtime,
        RegistrarLogFactory makeStore,
        MasterIdentity identity,
        MasterLocation location,
        MasterInstruments instruments,
        RegistrarInstruments registrarInstruments,
        MasterSettings settings,
        ISiloStatusOracle silos,
        ISiloEnd end,
        TimeProvider time,
        ILogger<RegistrarGrain> log)
    {
        _index = new FrameworkIndexStore(new(storage, "frameworks", GrainContext.GrainId));
        _migration = migration;
        _codec = codec;
        _downtime = downtime;
        _makeStore = makeStore;
        _identity = identity;
        _location = location;
        _instruments = instruments;
        _registrarInstruments = registrarInstruments;
        _settings = settings;
        _recovery = new SlaveRecovery(settings.SlaveReregisterTimeout, settings.RecoverySlaveRemovalLimit);
        _admissions = new SlaveAdmissions(_recovery, _holders);
        _rounds = new RecoveryRounds(_recovery, _holders);
        _removals = new RemovalQueue(settings.Partitions.RemovalInterval ?? TimeSpan.Zero);
        _silos = silos;
        _end = end;
        _time = time;
        _log = log;
    }

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        // Any client can have a grain activated, and a second registrar would take the log from the first.
        if (this.GetPrimaryKeyString() != GrainKeys.Pool)
            throw new InvalidOperationException($"the cluster's only registrar has the key '{GrainKeys.Pool}'");

        // A silo that was declared dead would take the log from the live registrar each time that one has recovered.
        if (_downtime.IsIsolated)
            throw new InvalidOperationException("this silo reaches neither the cluster database nor most other silos; ask another");

        _store = await _makeStore(cancellationToken);
        var registry = await Recover(cancellationToken);
        _retention = new RetentionStore(_store, _codec, WriteRecords);
        _pruneAt = RecoveryClock + _settings.Partitions.PruneInterval;
        _master = new MasterInfo
        {
            Id = _identity.MasterId,
            Ip = _location.Ip,
            Port = _location.Port,
            Hostname = _location.Hostname,
            Pid = $"master@{_location.Ip}:{_location.Port}",
            Domain = _settings.Domain,
            ElectedAt = _time.GetUtcNow(),
        };
        _frameworks = new FrameworkAdmissions(_index, _identity, _settings, _time.GetUtcNow());
        _restoreGraceEnd = RecoveryClock + RestoreGrace;
        _schedule = new ScheduleNotifier(() => _store.Current, _codec, GrainFactory, _time, _log);
        _registrarInstruments.Show(Measure);
        LogRecovered(_log, registry.Slaves.Count, registry.Removed.Count, _index.Frameworks.Length);
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _schedule.Stop();
        _registrarInstruments.Hide(Measure);
        // With the write, which could else come after the next activation has read the list.
        await Task.WhenAll(_store.DisposeAsync().AsTask(), _early.Write);
    }

    public void Dispose() => _index.Dispose();

    public async Task<AdmitAnswer> Admit(Guid registrationId, SlaveInfo info)
    {
        _instruments.RegisterSlave.Add(1);
        info = AgentEligibility.Mark(info, _settings);
        if ((SlaveValidation.Judge(info) ?? AgentEligibility.Validate(info, _settings)) is { } refusal)
        {
            return new AdmitAnswer { Refusal = refusal };
        }

        if (await IsMachineDown(info))
        {
            return new AdmitAnswer { Refusal = ScheduleRules.MachineDown };
        }

        var operation = new RegistryOperation.Admit(
            registrationId, registrationId, info with { Id = _identity.NewSlaveId(), Principal = Caller.Principal });
        var verdict = (await Store([operation]))[0];
        // Not for a repeated question: that slave is counted already.
        if (verdict is RegistryVerdict.Mutated { Slave: var slave })
        {
            _instruments.SlaveRegistrations.Add(1);
            LogAdmitted(_log, slave.Value, info.Hostname);
        }

        // The agent needs only its ID. Its grain gets the frameworks and the records with the readmission.
        return _admissions.Complete(operation, verdict, [], RecoveryClock);
    }

    public async Task<AdmitAnswer> Readmit(Guid operationId, SlaveInfo info, Epoch holder) => (await ReadmitAll([new(operationId, info, holder)]))[0].UnlessForbidden();

    public async Task<ImmutableArray<AdmitAnswer>> ReadmitAll(ImmutableArray<Readmission> readmissions)
    {
        var (answers, operations) = (new AdmitAnswer?[readmissions.Length], new List<RegistryOperation>(readmissions.Length));
        for (var i = 0; i < answers.Length; i++)
        {
            var (operationId, info, holder) = readmissions[i];
            if ((answers[i] = Forbids(info)) is null)
            {
                // Before the answer is known: a removal that is asked for from now on comes after it.
                _holders.Take(info.Id!.Value, holder);
                operations.Add(new RegistryOperation.Readmit(operationId, info));
            }
        }

        var (verdicts, next) = (operations.Count > 0 ? await Store(operations) : [], 0);
        return ImmutableArray.CreateRange(
            Array.ConvertAll(answers, forbidden => forbidden ?? Complete(operations[next], verdicts[next++])));
    }

    public async Task<AdmitAnswer> Remove(Guid operationId, SlaveId slave, Guid? activation)
    {
        if (activation is { } who
            && !_admissions.TryApproveRemoval(slave, who, await GrainFactory.Slave(slave).ConfirmRemoval(who), RecoveryClock))
        {
            LogSuperseded(_log, slave.Value);
            return new AdmitAnswer { Superseded = true };
        }

        LogRemoving(_log, slave.Value);
        var operation = new RegistryOperation.Remove(operationId, slave);
        var verdicts = await Store([operation]);
        await _retention.Delete(slave);
        return Complete(operation, verdicts[0]);
    }

    public async Task<SlaveRetention> ReadRetention(SlaveId slave)
    {
        await ReadStore();
        return _retention.Get(slave);
    }

    public async Task<AdmitAnswer> UpdateRetention(SlaveId slave, SlaveRetention holdings, DateTimeOffset? endsOutage)
    {
        var hadReservations = _retention.Get(slave).HasReservations;
        await _retention.Change(slave, (stored, _) => RetentionRules.Update(stored, holdings, endsOutage));
        if (hadReservations != holdings.HasReservations)
        {
            // Repair must learn of volumes, and it does not inspect the agents of an idle cluster.
            GrainFactory.NotifyMachines();
        }

        if (endsOutage is not null)
        {
            // The caller's silo may have been lost meanwhile, and a recovery does not wake unreachable slaves.
            _rounds.SlavesToWake.Enqueue(slave);
        }

        return WithRetention(SlaveAdmissions.Describe(_store.Current, slave, _index.Frameworks));
    }

    public async Task<AdmitAnswer> MarkUnreachable(SlaveId slave, Guid activation, SlaveRetention? holdings)
    {
        var isConfirmed = await GrainFactory.Slave(slave).ConfirmRemoval(activation);
        if (!_admissions.TryApproveTimeout(slave, activation, hasSession: holdings is not null, isConfirmed, RecoveryClock))
        {
            return new AdmitAnswer { Superseded = true };
        }

        await _retention.Change(slave, (stored, info) =>
            RetentionRules.TimeOut(stored, holdings, RetentionRules.IsOutOfService(_store.Current.Records, info), _time.GetUtcNow()));
        return WithRetention(SlaveAdmissions.Describe(_store.Current, slave, _index.Frameworks));
    }

    public Task QueueRemoval(SlaveId slave)
    {
        _instruments.Partitions.Scheduled.AddAny(_removals.Enqueue(slave) ? 1 : 0);
        return Task.CompletedTask;
    }

    public Task<AdmitAnswer> Await(SlaveId slave)
    {
        var answer = WithRetention(_admissions.Await(_store.Current, slave, _index.Frameworks, RecoveryClock));
        // In a failover every slave asks, and only a lost one needs the list of frameworks.
        var isLost = answer.Refusal is not null || answer.Retention?.UnreachableSince is not null;
        return Task.FromResult(isLost ? answer : answer with { Frameworks = [] });
    }

    public Task<ImmutableArray<long>> ReadSessions(ImmutableArray<SlaveId> slaves) =>
        Task.FromResult(_admissions.ReadSessions(_store.Current, slaves));

    public async Task<SlaveInfo?> Find(SlaveId slave) => (await ReadStore()).Slaves.GetValueOrDefault(slave)?.Info;

    public async Task<ImmutableArray<SlaveId>> FindUnknown(ImmutableArray<SlaveId> slaves)
    {
        var known = (await ReadStore()).Slaves;
        return slaves.RemoveAll(known.ContainsKey);
    }

    public async Task<RegistryView> Read(bool brief, FrameworkId? awaited)
    {
        var registry = await ReadStore();
        await WriteOf(awaited);
        if (awaited is not null && !_index.IsLoaded)
        {
            await _index.Load();
        }

        if (!brief && !ReferenceEquals(_view.Of?.Slaves, registry.Slaves))
        {
            _view = (registry, [.. registry.Slaves.Values.Select(slave => slave.Info)]);
        }

        return new RegistryView
        {
            Master = _master,
            Slaves = brief ? [] : _view.Slaves,
            RemovedSlaves = registry.Removed.Count,
            Frameworks = _index.Frameworks,
            Completed = brief ? [] : [.. _frameworks.Completed],
            Owner = awaited is { } framework ? _index.Owners.GetValueOrDefault(framework) : null,
            KeepsRecords = true,
            PagesRecords = true,
            Unreachable = brief ? _retention.Unreachable.Clear() : _retention.Unreachable,
        };
    }

    async Task<StampedRegistryView> IRegistryViewGrain.ReadStamped(Guid knownStamp)
    {
        var view = await Read(brief: false, awaited: null);

        // The arrays are compared by reference.
        if (_stamped.Stamp == Guid.Empty || _stamped.Slaves != view.Slaves)
        {
            _stamped = (view.Slaves, Guid.NewGuid());
        }

        return new(_stamped.Stamp == knownStamp ? view with { Slaves = [] } : view, _stamped.Stamp);
    }

    public async Task<ImmutableArray<RegistryRecord>> ReadRecords(ImmutableArray<(string Kind, string? Key)> selection)
    {
        var records = (await ReadStore()).Records;
        return [.. selection.SelectMany(wanted =>
            wanted.Key is null ? records.OfKind(wanted.Kind) : records.Find(wanted.Kind, wanted.Key) is { } one ? [one] : [])];
    }

    async Task<RecordPage> IRegistryPagesGrain.ReadFirstPage(ImmutableArray<(string Kind, string? Key)> selection) =>
        _readings.Begin(Guid.NewGuid(), await ReadRecords(selection), _time.GetUtcNow());

    Task<RecordPage?> IRegistryPagesGrain.ReadPage(Guid reading, int page) =>
        Task.FromResult(_readings.Continue(reading, page, _time.GetUtcNow()));

    public async Task<bool> WriteRecords(ImmutableArray<RegistryRecord> writes)
    {
        try
        {
            if (!await _store.Write(writes, CancellationToken.None))
            {
                return false;
            }

            IncludeFrameworks(RecordTable.Empty.With(writes));
            _schedule.RecordWrites(writes);
            return true;
        }
        catch (RegistrarAbortedException e)
        {
            throw GiveUp(e);
        }
    }

    public Task<MasterInfo> Lead() => Task.FromResult(_master);

    public Task<string?> Trouble() => Task.FromResult(_store.Trouble);

    private async Task<Registry> Recover(CancellationToken cancel)
    {
        try
        {
            var records = (await _store.Recover(cancel)).Records;
            try
            {
                await _index.Load().WaitAsync(RegistryMigration.IsDone(records) ? IndexTimeout : Timeout.InfiniteTimeSpan, _time, cancel);
            }
            catch (TimeoutException e) when (RegistryMigration.IsDone(records))
            {
                LogWithoutDatabase(_log, e);
            }

            IncludeFrameworks(records);
            if (await _migration.Plan(_store.Current, _index.Frameworks) is { IsEmpty: false } writes)
            {
                await _store.Write(writes, cancel);
            }

            return _store.Current;
        }
        catch (Exception e)
        {
            if ((e.InnerException ?? e) is ForeignRegistryException foreign)
            {
                _end.Refuse(foreign.Message);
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

    private AdmitAnswer? Forbids(SlaveInfo info)
    {
        if (info.Principal is not { } asker || _store.Current.Slaves.GetValueOrDefault(info.Id!.Value)?.Info.Principal is not { } owner || owner == asker)
        {
            return null;
        }

        var node = Security.NodeLife.NodeOf(info) is { } id ? _codec.Get(_store.Current.Records, RecordKinds.Node, id) : null;
        if (node is not null && Security.NodeLife.MayInherit(_store.Current.Slaves[info.Id.Value].Info, node)) return null;

        LogForeign(_log, info.Id.Value.Value, asker);
        return new AdmitAnswer { Forbidden = $"slave {info.Id} belongs to another principal than {asker}" };
    }

    private async Task<ImmutableArray<RegistryVerdict>> Store(IReadOnlyList<RegistryOperation> operations)
    {
        try
        {
            return await _store.Apply(operations, CancellationToken.None);
        }
        catch (RegistrarAbortedException e)
        {
            throw GiveUp(e);
        }
    }

    private AdmitAnswer Complete(RegistryOperation operation, RegistryVerdict verdict)
    {
        var answer = WithRetention(_admissions.Complete(operation, verdict, _index.Frameworks, RecoveryClock));
        return operation is RegistryOperation.Readmit readmit && answer.Refusal is null && _schedule.NoticeFor(readmit.Info) is { } notice
            ? answer with { Maintenance = notice }
            : answer;
    }

    private async Task<bool> IsMachineDown(SlaveInfo info)
    {
        if (_schedule.NoticeFor(info) is not { IsDown: true })
        {
            return false;
        }

        // A refusal ends the agent, so a quorum must confirm that this registrar still leads.
        await ReadStore();
        return _schedule.NoticeFor(info)!.IsDown;
    }

    private AdmitAnswer WithRetention(AdmitAnswer answer) =>
        answer.SlaveId is { } slave && _store.Current.Slaves.TryGetValue(slave, out var admitted)
            ? _admissions.WithRetention(answer, _retention.Get(slave), RetentionRules.IsOutOfService(_store.Current.Records, admitted.Info))
            : answer;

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

    private async Task<Registry> ReadStore()
    {
        try
        {
            return await _store.Read(CancellationToken.None);
        }
        catch (RegistrarAbortedException e)
        {
            throw GiveUp(e);
        }
    }

    private InvalidOperationException GiveUp(RegistrarAbortedException reason)
    {
        // Thousands of calls may have waited for the same append.
        if (!_hasGivenUp)
        {
            _hasGivenUp = true;
            LogAborted(_log, reason);
            DeactivateOnIdle();
        }

        return new InvalidOperationException($"the registrar failed and is recovering; ask again: {reason.Message}");
    }
}
