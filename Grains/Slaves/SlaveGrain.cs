using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Authentication;
using MesosOrleans.Failover;
using MesosOrleans.Frameworks;
using MesosOrleans.Maintenance;
using MesosOrleans.Metrics;
using MesosOrleans.Partitions;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Sessions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Slaves;

/// <summary>Hosts one <see cref="SlaveMachine"/>: carries what follows from its steps to the agent, the frameworks, the allocator and the registrar.</summary>
/// <remarks>Orleans need not watch it for idleness: it has to probe its agent however little is said.</remarks>
[GrainType("slave"), KeepAlive]
public sealed partial class SlaveGrain : Grain, ISlaveGrain, ISlaveOperationsGrain, ISlaveTimeoutGrain, ISlaveCensusGrain, IOwned
{
    /// <summary>A silent agent delays a pass of the census by this much. A later answer counts in the next pass.</summary>
    private static readonly TimeSpan CensusPingTimeout = TimeSpan.FromSeconds(1);

    private readonly MasterSettings _settings;
    private readonly MasterInstruments _instruments;
    private readonly TimeProvider _time;
    private readonly ILogger<SlaveGrain> _log;
    private readonly MasterIdentity _identity;
    private readonly PoolClient _pool;
    private readonly PartitionSupport _partitions;
    private readonly MasterDowntime _downtime;
    private readonly Guid _activation = Unique.Next();
    private readonly SlaveEffects _effects = new();
    private readonly SlaveGauges _gauges;
    private readonly Outboxes<FrameworkId, SlaveFact> _frameworks;
    private readonly Pump _allocatorPump;
    private readonly Pump _removal;
    private readonly OfferDeadlines _deadlines;
    private ImmutableArray<FrameworkId> _heldFor = [];
    private SlaveId? _id;
    private IGrainTimer? _offerTimer;
    private Pump? _retentionPump;
    private SlaveLifecycle _lifecycle = null!;
    private AgentLine? _agent;
    private OperationWaiters? _operators;
    private DateTimeOffset? _registeredAt;
    private DateTimeOffset? _reregisteredAt;
    private string? _owner;
    private Task _awaiting = Task.CompletedTask;
    private Task _reporting = Task.CompletedTask;
    private Guid? _removalId;
    private TimeSpan _downtimeSeen;

    public SlaveGrain(
        MasterSettings settings, MasterIdentity identity, PoolClient pool, MasterDowntime downtime, MasterInstruments instruments,
        PartitionSupport partitions, TimeProvider time, ILogger<SlaveGrain> log)
    {
        _settings = settings;
        _identity = identity;
        _pool = pool;
        _partitions = partitions;
        (_downtime, _downtimeSeen) = (downtime, downtime.Total);
        _instruments = instruments;
        _time = time;
        _log = log;
        _deadlines = new OfferDeadlines(settings.OfferTimeout);
        _frameworks = new(MakeOutbox);
        _gauges = new SlaveGauges(instruments);
        _allocatorPump = new Pump(ReportToAllocator, time, e => LogFailed(log, Id.Value, "report to the allocator", e));
        _removal = new Pump(Remove, time, e => LogFailed(log, Id.Value, "removal", e));
    }

    string? IOwned.Owner => _owner;

    private SlaveId Id => _id ??= new(this.GetPrimaryKeyString());

    private SlaveMachine? Machine => _lifecycle.Machine;

    private double Now => _time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var health = new HealthProbe(_settings.MaxSlavePingTimeouts, this.GetGrainId().GetUniformHashCode());
        _lifecycle = new SlaveLifecycle(Id, _activation, health, _identity.NewOfferId, Guid.NewGuid)
        {
            IsRateLimited = _settings.Partitions.RemovalInterval is not null,
        };
        var period = _settings.SlavePingTimeout;
        this.RegisterGrainTimer(Probe, new GrainTimerCreationOptions(health.FirstTick(period), period));
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _gauges.Clear();
        _allocatorPump.Stop();
        _removal.Stop();
        _retentionPump?.Stop();
        _agent?.Commands.Close();
        _frameworks.Close();
        return Task.CompletedTask;
    }

    public async Task<RegisterAnswer> Register(AgentRegistration registration, IAgentObserver agent)
    {
        // A silo calls for a Mesos agent, and has authenticated it.
        var principal = Caller.Principal ?? (registration.Info.LibprocessAddress is null ? null : registration.Info.Principal);
        registration = registration with { Info = registration.Info with { Id = Id, Principal = principal } };
        if (SlaveValidation.Judge(registration) is { } unsound)
        {
            throw new InvalidOperationException(unsound);
        }

        if (registration.Again)
        {
            _instruments.ReregisterSlave.Add(1);
        }

        var admitted = _lifecycle.BeginRegistration() ? (await Readmit(registration.Info, registration.Number)).UnlessForbidden() : null;
        ApplyMaintenance(registration.Info, admitted?.Maintenance);
        switch (_lifecycle.JudgeRegistration(registration, admitted))
        {
            case RegistrationVerdict.Removed:
                LogRefused(_log, Id.Value, _lifecycle.RemovalMessage!);
                return new RegisterAnswer { Shutdown = _lifecycle.RemovalMessage };
            case RegistrationVerdict.Rebooted:
                BeginRemoval(_lifecycle.RemoveRebooted(registration.Info).Reason);
                return new RegisterAnswer { Shutdown = $"Slave {Id} holds nothing that outlasts a reboot" };
            case RegistrationVerdict.RemovalPending:
                throw new InvalidOperationException($"slave {Id} is being removed; its registration waits for the outcome");
            case RegistrationVerdict.Stale:
                throw new InvalidOperationException($"slave {Id} has registered since this registration was composed");
        }

        _owner = registration.Info.Principal;
        var epoch = new Epoch(Guid.NewGuid(), registration.Number);
        _agent?.Commands.Close();
        _agent = new AgentLine(epoch, agent, AgentOutbox(epoch, agent));
        if (registration.Again && _registeredAt is null)
        {
            _instruments.SlaveReregistrations.Add(1);
        }

        _reregisteredAt = _registeredAt is null ? null : _time.GetUtcNow();
        _registeredAt ??= _time.GetUtcNow();
        _lifecycle.ListsToAll = !registration.IsFirst && !_partitions.IsComplete;
        _lifecycle.OpenSession(registration, epoch, admitted!, _effects);
        if (_lifecycle.ListsToAll) Machine!.EvictUnbudgeted(_effects);
        LogRegistered(_log, Id.Value, registration.Info.Hostname, epoch.ToString(), registration.Tasks.Length);
        CarryOut();
        return new RegisterAnswer
        {
            Epoch = epoch,
            PingInterval = _settings.SlavePingTimeout,
            IsHeard = Machine!.Connected,
            TakesMachineReports = true,
        };
    }

    public Task<Receipt> Report(Epoch epoch, Batch<AgentFact> facts)
    {
        if (Heard(epoch) is not { } agent)
        {
            _instruments.Count(facts.Items.AsSpan(), null);
            _instruments.Dropped.Add(facts.Items.Length);
            return Task.FromResult(Receipt.UnknownSession);
        }

        var fresh = agent.Facts.Take(facts);
        _instruments.Count(fresh, Machine!);
        _lifecycle.Report(fresh, _effects);
        ReportFailures();
        // What the ends have freed is offered in a moment, mostly to whom they are told: both travel in one call.
        CarryOut(untilOffered: !Machine!.IsLedgerTold);
        return Task.FromResult(Receipt.Taken);
    }

    public Task<Receipt> Confirm(Epoch epoch)
    {
        if (Heard(epoch) is not { } agent)
        {
            return Task.FromResult(Receipt.UnknownSession);
        }

        if (!Machine!.Questions.IsEmpty)
        {
            // The ping may have been lost with the silo that the agent was connected to.
            _ = Ping(agent);
        }

        return Task.FromResult(Receipt.Taken);
    }

    public async Task<Receipt> Submit(FrameworkSubmission submission)
    {
        if (_lifecycle.NeedsLookup)
        {
            await LookUp();
        }

        var factsWaiting = _frameworks.Find(submission.Framework.Id!.Value)?.Count ?? 0;
        var judgement = _lifecycle.JudgeCalls(submission.Calls, _agent?.Commands.Count ?? 0, factsWaiting);
        switch (judgement.Verdict)
        {
            case CallsVerdict.Superseded:
                DeactivateOnIdle();
                break;
            case CallsVerdict.AskAgent:
                _ = Ping(_agent!);
                break;
        }

        var result = _lifecycle.Submit(submission, judgement, Now, _effects);
        switch (result)
        {
            case { Receipt: Receipt.UnknownSession }:
                _instruments.Dropped.Add(submission.Calls.Items.Length);
                break;
            case { Receipt: Receipt.Gone }:
                CountLost(submission.Calls.Items);
                break;
            case { HasEffects: true }:
                _instruments.InvalidMessages.AddAny(result.LostMessages);
                CarryOut();
                break;
        }

        return result.Receipt;
    }

    public async Task<CensusAnswer> ListFrameworks(Epoch round, long membershipVersion)
    {
        if (!await ServiceProvider.GetRequiredService<MembershipFence>().Reaches(membershipVersion))
        {
            return CensusAnswer.AskDirectly;
        }

        if (_lifecycle.NeedsLookup)
        {
            await LookUp();
        }

        var answer = _lifecycle.AnswerCensus(round, out var needsPing);
        if (!needsPing)
        {
            return answer;
        }

        await Ping(_agent!).WaitAsync(CensusPingTimeout, _time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        answer = _lifecycle.AnswerCensus(round, out needsPing);
        // Another session may have begun meanwhile.
        _ = needsPing ? Ping(_agent!) : null;
        return answer;
    }

    public Task<LedgerReport> Offer(ImmutableArray<OfferRequest> requests)
    {
        if (Machine?.AnswerOutdated(requests.AsSpan()) is { } latest)
        {
            return Task.FromResult(latest);
        }

        Machine?.Offer(requests.AsSpan(), _effects);
        WatchNewOffers();
        // Before the rest is carried out: the allocator needs no call for what this answer tells.
        var report = ReportLedger();
        CarryOut();
        return report;
    }

    public Task<OperationRefusal?> Apply(OfferOperation operation)
    {
        var record = new OperationRecord(Guid.NewGuid(), null, operation);
        var refusal = _lifecycle.Apply(record, Now, _effects);
        CarryOut();
        return refusal is null ? (_operators ??= new(_time)).Wait(record.Uuid) : Task.FromResult<OperationRefusal?>(refusal);
    }

    public Task RescindOffers()
    {
        Machine?.RescindAll(_effects);
        CarryOut();
        return Task.CompletedTask;
    }

    public Task SetMaintenance(SlaveInfo info, MaintenanceNotice notice)
    {
        ApplyMaintenance(info, notice);
        return Task.CompletedTask;
    }

    public Task Drain(SlaveDrain? drain)
    {
        Machine?.Drain(drain, _effects);
        if (!_partitions.IsComplete) Machine?.EvictUnbudgeted(_effects);
        CarryOut();
        return drain is { IsDone: true, MarksGone: true } && Machine is not null ? MarkGone(Machine.Info) : Task.CompletedTask;
    }

    public Task<LedgerReport> ReportLedger() => Task.FromResult(_lifecycle.ReportLedger());

    public Task<SlaveView> Describe() => Task.FromResult(
        Machine?.Describe(_registeredAt, _reregisteredAt)
        ?? new SlaveView { Info = new SlaveInfo { Hostname = "", Id = Id } });

    public Task<SlaveView> Summarize() => Task.FromResult(
        Machine?.Summarize(_registeredAt, _reregisteredAt)
        ?? new SlaveView { Info = new SlaveInfo { Hostname = "", Id = Id } });

    private async Task LookUp()
    {
        var found = await GrainFactory.Registrar().Find(Id);
        // The census interleaves with other calls.
        if (_lifecycle.NeedsLookup)
        {
            _lifecycle.RecordLookup(found);
            // Only this answer says whether the slave is unreachable.
            _awaiting = Machine is null ? _awaiting : Await();
        }
    }

    private void ApplyMaintenance(SlaveInfo info, MaintenanceNotice? notice)
    {
        if (notice is null)
        {
            return;
        }

        if (_lifecycle.SetMaintenance(info, notice, _effects) is { } removal)
        {
            BeginRemoval(removal.Reason);
        }
        else if (_agent is not null)
        {
            CarryOut();
        }
    }

    private sealed record AgentLine(Epoch Epoch, IAgentObserver Observer, Outbox<AgentCommand> Commands)
    {
        public Inbox Facts { get; } = new();
    }
}
