using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Metrics;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Slaves;

/// <summary>Hosts one <see cref="SlaveMachine"/>: carries what follows from its steps to the agent, the frameworks, the allocator and the registrar.</summary>
/// <remarks>Orleans need not watch it for idleness: it has to probe its agent however little is said.</remarks>
[GrainType("slave"), KeepAlive]
public sealed partial class SlaveGrain : Grain, ISlaveGrain, IOwned
{
    private readonly MasterSettings _settings;
    private readonly MasterInstruments _instruments;
    private readonly TimeProvider _time;
    private readonly ILogger<SlaveGrain> _log;
    private readonly MasterIdentity _identity;
    private readonly PoolClient _pool;
    private readonly MasterDowntime _downtime;
    private readonly Guid _activation = Unique.Next();
    private readonly SlaveEffects _effects = new();
    private readonly SlaveGauges _gauges;
    private readonly Outboxes<FrameworkId, SlaveFact> _frameworks;
    private readonly FrameworkFences _fences = new();
    private readonly Pump _allocatorPump;
    private readonly Pump _removal;
    private readonly OfferDeadlines _deadlines;
    private ImmutableArray<FrameworkId> _heldFor = [];
    private SlaveId? _id;
    private SlaveMachine? _machine;
    private IGrainTimer? _offerTimer;
    private HealthProbe _health = null!;
    private AgentLine? _agent;
    private DateTimeOffset? _registeredAt;
    private DateTimeOffset? _reregisteredAt;
    private string? _removed;
    private bool _isGone;
    private string? _owner;
    private Task _awaiting = Task.CompletedTask;
    private Task _reporting = Task.CompletedTask;
    private Guid? _removalId;
    private TimeSpan _downtimeSeen;

    public SlaveGrain(
        MasterSettings settings, MasterIdentity identity, PoolClient pool, MasterDowntime downtime, MasterInstruments instruments,
        TimeProvider time, ILogger<SlaveGrain> log)
    {
        _settings = settings;
        _identity = identity;
        _pool = pool;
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

    private double Now => _time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _health = new HealthProbe(_settings.MaxSlavePingTimeouts, this.GetGrainId().GetUniformHashCode());
        this.RegisterGrainTimer(Probe, new GrainTimerCreationOptions(_health.FirstTick(_settings.SlavePingTimeout), _settings.SlavePingTimeout));
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _gauges.Clear();
        _allocatorPump.Stop();
        _removal.Stop();
        _agent?.Commands.Close();
        _frameworks.Close();
        return Task.CompletedTask;
    }

    public async Task<RegisterAnswer> Register(AgentRegistration registration, IAgentObserver agent)
    {
        registration = registration with { Info = registration.Info with { Id = Id, Principal = Caller.Principal } };
        if (SlaveValidation.Judge(registration) is { } unsound)
        {
            throw new InvalidOperationException(unsound);
        }

        if (registration.Again)
        {
            _instruments.ReregisterSlave.Add(1);
        }

        ImmutableArray<FrameworkId> frameworks = [];
        if (_removed is null && _machine?.Removing != true)
        {
            _health.RecordRegistrationAttempt();
            var admitted = (await Readmit(registration.Info, registration.Number)).UnlessForbidden();
            _removed ??= admitted.Refusal;
            frameworks = admitted.Frameworks;
        }

        if (_removed is null && _machine?.Removing == true)
        {
            // The outcome of the removal is not known yet: the agent tries again (invariant 3).
            throw new InvalidOperationException($"slave {Id} is being removed; its registration waits for the outcome");
        }

        if (_removed is not null)
        {
            LogRefused(_log, Id.Value, _removed);
            return new RegisterAnswer { Shutdown = _removed };
        }

        var machine = Machine(registration.Info);
        if (_agent is not null && registration.Number <= machine.Epoch.Number)
        {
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
        _health.Heard();
        machine.Register(registration, epoch, frameworks, _effects);
        LogRegistered(_log, Id.Value, registration.Info.Hostname, epoch.ToString(), registration.Tasks.Length);
        CarryOut();
        return new RegisterAnswer { Epoch = epoch, PingInterval = _settings.SlavePingTimeout, IsHeard = machine.Connected };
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
        _instruments.Count(fresh, _machine!);
        _machine!.Report(fresh, _effects);
        // What the ends have freed is offered in a moment, mostly to whom they are told: both travel in one call.
        CarryOut(untilOffered: !_machine.IsLedgerTold);
        return Task.FromResult(Receipt.Taken);
    }

    public Task<Receipt> Confirm(Epoch epoch)
    {
        if (Heard(epoch) is not { } agent)
        {
            return Task.FromResult(Receipt.UnknownSession);
        }

        if (!_machine!.Questions.IsEmpty)
        {
            // The ping may have been lost with the silo that the agent was connected to.
            _ = Ping(agent);
        }

        return Task.FromResult(Receipt.Taken);
    }

    public async Task<Receipt> Submit(FrameworkSubmission submission)
    {
        if (_machine is null && _removed is null)
        {
            if (await GrainFactory.Registrar().Find(Id) is { } info)
            {
                Machine(info);
            }
            else
            {
                _removed = $"Slave {Id} is not part of the cluster";
            }
        }

        if (IsCrowded(submission.Framework.Id!.Value))
        {
            return Receipt.Busy;
        }

        var items = submission.Calls.Items;
        // Of a removed slave a framework hears first why it was removed: that is on its way.
        var isTold = _frameworks.Find(submission.Framework.Id.Value) is not { Count: > 0 };
        var (verdict, ready) = _removed is null ? _machine!.Judge(submission.Calls) : isTold ? new CallsJudgement(CallsVerdict.Take, items.Length) : new CallsJudgement(CallsVerdict.Wait, 0);
        switch (verdict)
        {
            case CallsVerdict.Superseded:
                DeactivateOnIdle();
                break;
            case CallsVerdict.AskAgent:
                _ = Ping(_agent!);
                break;
        }

        if (ready == 0)
        {
            return Receipt.Busy;
        }

        if (!_fences.TryTake(submission with { Calls = submission.Calls with { Items = items[..ready] } }, out var calls))
        {
            _instruments.Dropped.Add(submission.Calls.Items.Length);
            return Receipt.UnknownSession;
        }

        if (_removed is not null)
        {
            CountLost(submission.Calls.Items);
            return Receipt.Gone;
        }

        foreach (var call in calls)
        {
            if (call is FrameworkCall.Message && !_machine!.Connected)
            {
                _instruments.InvalidMessages.Add(1);
            }

            _machine!.Submit(submission.Framework, call, Now, _effects);
        }

        CarryOut();
        return verdict == CallsVerdict.Take ? Receipt.Taken : Receipt.Busy;
    }

    public Task<LedgerReport> Offer(ImmutableArray<OfferRequest> requests)
    {
        _machine?.Offer(requests.AsSpan(), _effects);
        WatchNewOffers();
        // Before the rest is carried out: the allocator needs no call for what this answer tells.
        var report = ReportLedger();
        CarryOut();
        return report;
    }

    public Task RescindOffers()
    {
        _machine?.RescindAll(_effects);
        CarryOut();
        return Task.CompletedTask;
    }

    public Task Drain(SlaveDrain? drain)
    {
        _machine?.Drain(drain, _effects);
        CarryOut();
        return drain is { IsDone: true, MarksGone: true } && _machine is not null ? MarkGone(_machine.Info) : Task.CompletedTask;
    }

    public Task<LedgerReport> ReportLedger() =>
        Task.FromResult(_machine?.ReportLedger() ?? new LedgerReport { SlaveId = Id, Activation = _activation, Version = 0 });

    public Task<SlaveView> Describe() => Task.FromResult(
        _machine?.Describe(_registeredAt, _reregisteredAt)
        ?? new SlaveView { Info = new SlaveInfo { Hostname = "", Id = Id } });

    public Task<SlaveView> Summarize() => Task.FromResult(
        _machine?.Summarize(_registeredAt, _reregisteredAt)
        ?? new SlaveView { Info = new SlaveInfo { Hostname = "", Id = Id } });

    private SlaveMachine Machine(SlaveInfo info) => _machine ??= new SlaveMachine(info, _activation, _identity.NewOfferId, Guid.NewGuid);

    private sealed record AgentLine(Epoch Epoch, IAgentObserver Observer, Outbox<AgentCommand> Commands)
    {
        public Inbox Facts { get; } = new();
    }
}
