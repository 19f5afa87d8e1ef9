using MesosOrleans.Allocation;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Metrics;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Storage;
using MesosOrleans.Tasks;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace MesosOrleans.Frameworks;

/// <summary>Hosts one <see cref="FrameworkMachine"/>: its subscription (kept in grain storage), and the lines to its scheduler, to slaves and to the allocator.</summary>
[GrainType("framework")]
public sealed partial class FrameworkGrain : Grain, IFrameworkGrain, IOwned
{
    private readonly FrameworkStore _state;
    private readonly MasterDowntime _downtime;
    private readonly MasterSettings _settings;
    private readonly AuthorizationService _authorization;
    private readonly MasterInstruments _instruments;
    private readonly TimeProvider _time;
    private readonly ILogger<FrameworkGrain> _log;
    private readonly FrameworkEffects _effects = new();
    private readonly Outboxes<SlaveId, FrameworkCall> _slaves;
    private readonly Dictionary<SlaveId, Inbox> _inboxes = [];
    private readonly Dictionary<TaskId, ITaskGrain> _watchers = [];
    private readonly Pump _allocator;
    private readonly Pump _offersEnd;
    private readonly FrameworkGauges _gauges;
    private readonly LaunchTimes _launches;
    private readonly TokenBucket _allowance;
    private FrameworkMachine _machine = null!;
    private SchedulerLine? _scheduler;
    private bool _subscribedHere;
    private long _epochNumber;
    private TimeSpan _downtimeSeen;

    public FrameworkGrain(
        [FromKeyedServices(GrainStorageNames.Frameworks)] IGrainStorage storage,
        RegistryRecordsClient registry,
        RecordCodec codec,
        MasterDowntime downtime,
        MasterSettings settings,
        AuthorizationService authorization,
        MasterInstruments instruments,
        TimeProvider time,
        ILogger<FrameworkGrain> log)
    {
        _state = new FrameworkStore(storage, GrainContext.GrainId, registry, codec);
        (_downtime, _downtimeSeen) = (downtime, downtime.Total);
        _settings = settings;
        _authorization = authorization;
        _instruments = instruments;
        _time = time;
        _log = log;
        _slaves = new(MakeOutbox);
        _gauges = new FrameworkGauges(instruments);
        _launches = new LaunchTimes(instruments.Latency.Launch, time);
        // Calls and their answers, beside the starts of tasks and the news of them.
        _allowance = new TokenBucket(burst: 100_000, perSecond: 20_000, time);
        _lookup = new SlaveLookup(slaves => GrainFactory.Registrar().FindUnknown(slaves));
        _allocator = new Pump(TellAllocator, time, e => LogFailed(log, Id.Value, "report to the allocator", e));
        _offersEnd = new Pump(() => GrainFactory.Allocator().RemoveFramework(Id), time, e => LogFailed(log, Id.Value, "removal from the allocator", e));
    }

    string? IOwned.Owner => _state.State.Principal;

    private FrameworkId Id => new(this.GetPrimaryKeyString());

    private double Now => _time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    private Epoch Epoch => _scheduler?.Epoch ?? new Epoch(Guid.Empty, Math.Max(_epochNumber, _state.State.Epoch));

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _machine = new FrameworkMachine(Id, Guid.NewGuid, Forbids);
        await _state.Load();
        this.RegisterGrainTimer(Tick, new GrainTimerCreationOptions(FrameworkPings.Interval, FrameworkPings.Interval) { KeepAlive = true });
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _allocator.Stop();
        _offersEnd.Stop();
        _scheduler?.Events.Close();
        _slaves.Close();
        _gauges.Clear(_machine.Unfinished());
        return Task.CompletedTask;
    }

    public async Task<SubscribeAnswer> Subscribe(SchedulerSubscription subscription, ISchedulerObserver scheduler)
    {
        (subscription.First ? _instruments.RegisterFramework : _instruments.ReregisterFramework).Add(1);
        // Then this activation knows nothing yet, and the scheduler perhaps not all: every slave tells what it has.
        var takesOver = _state.State.Info is not null && !_subscribedHere;
        var mayBeMissing = _state.MayBeMissing;
        var isBrief = !takesOver && !mayBeMissing && subscription.Unfinished.IsEmpty;
        var registry = await GrainFactory.Registrar().Read(isBrief, awaited: Id);
        var isListed = registry.Frameworks.Contains(Id);
        takesOver |= mayBeMissing && !isListed;
        var principal = PrincipalOf(subscription);
        // IDs can be guessed: until its first subscription a framework belongs to the principal that drew its ID.
        var owner = _state.State.Info is null ? registry.Owner : _state.State.Principal;
        if ((FrameworkTenure.Refusal(_state.State, subscription, (isListed && !_state.IsCleared) || mayBeMissing, _settings)
            ?? Forbids(subscription.Info, principal, owner)) is { } refusal)
        {
            LogRefused(_log, Id.Value, principal ?? subscription.Info.Principal ?? "(nobody)", refusal);
            if (isListed && (owner is null || owner == principal))
            {
                await GiveBack();
            }

            return new SubscribeAnswer { Error = refusal };
        }

        await Persist(state => FrameworkTenure.Subscribe(state, subscription, principal, _time.GetUtcNow()), copiesToLog: true);
        if (_scheduler is { } former)
        {
            former.Events.Close();
            if (former.Scheduler != subscription.Scheduler)
            {
                TellFormer(former);
            }
        }

        _epochNumber = _state.State.Epoch;
        var epoch = new Epoch(Guid.NewGuid(), _epochNumber);
        _scheduler = new SchedulerLine(epoch, subscription.Scheduler, scheduler, SchedulerOutbox(epoch, scheduler), subscription.Http is not null);
        var admitted = registry.Slaves.Select(slave => slave.Id!.Value).ToHashSet();
        if (takesOver)
        {
            _machine.AskAll(admitted, _effects);
        }

        _machine.Subscribe(_epochNumber, subscription.Unfinished, subscription.FormerEnds, slave => !admitted.Contains(slave), Now, _effects);
        _subscribedHere = true;
        LogSubscribed(_log, Id.Value, subscription.Info.Name, epoch.ToString(), subscription.Unfinished.Length);
        CarryOut();
        _allocator.Raise();
        return new SubscribeAnswer { Epoch = epoch };
    }

    public async Task<Receipt> Submit(Epoch epoch, Batch<SchedulerCall> calls)
    {
        if (Heard(epoch) is not { } line)
        {
            _instruments.Dropped.Add(calls.Items.Length);
            return Receipt.UnknownSession;
        }

        var hasNews = false;
        while (!IsCrowded && line.Calls.TryTakeOne(calls, out var call))
        {
            _instruments.Count(call);
            if (FrameworkValidation.Concerns(call, _state.State.Info!))
            {
                var (waiting, answers) = (_machine.UnacknowledgedCount, _effects.Events.Count);
                _machine.Submit(call, Now, _effects);
                // That it has heard of a task is free: there are no more such words than tasks have states.
                _allowance.Spend(_machine.UnacknowledgedCount < waiting ? 0 : 1 + _effects.Events.Count - answers);
                hasNews |= call is SchedulerCall.Revive or SchedulerCall.Suppress or SchedulerCall.Deactivate;
            }
        }

        CarryOut();
        if (hasNews)
        {
            _allocator.Raise();
        }

        if (line.Calls.Fresh(calls).IsEmpty)
        {
            return Receipt.Taken;
        }

        // Who does not wait as he should gets no more of this silo's time by asking at once.
        await Task.Delay(RefusalTime, _time);
        return Receipt.Busy;
    }

    public Task<Receipt> Confirm(Epoch epoch) => Task.FromResult(Heard(epoch) is null ? Receipt.UnknownSession : Receipt.Taken);

    public async Task<Receipt> Teardown(Epoch epoch)
    {
        if (FrameworkTenure.HasEnded(_state.State))
        {
            return Receipt.Gone;
        }

        if (Heard(epoch) is null)
        {
            return Receipt.UnknownSession;
        }

        _instruments.UnregisterFramework.Add(1);
        await End("its scheduler asked for it");
        return Receipt.Taken;
    }

    public async Task<Receipt> Report(SlaveId slave, long epoch, Batch<SlaveFact> facts)
    {
        // All slaves may call at once, and after each call that has waited for something Orleans looks through all behind it: so the usual ones wait for nothing.
        if (_state.State.Info is null && _completed is null)
        {
            if (_state.MayBeMissing)
            {
                // Its tasks go on while its scheduler has time to return.
                return Receipt.Busy;
            }

            // Another activation has perhaps registered it since.
            await _state.Load();
        }

        var inbox = _inboxes.GetValueOrDefault(slave);
        if (FrameworkTenure.IsSuperseded(_state.State, epoch) || inbox?.Misses(facts) == true)
        {
            LogFenced(_log, Id.Value, slave.Value);
            DeactivateOnIdle();
            return Receipt.Busy;
        }

        if (FrameworkTenure.HasEnded(_state.State))
        {
            if (facts.Items.Any(fact => fact is SlaveFact.Offered))
            {
                // An allocator that is newer than the end has it by a word of a former activation, and would offer for ever what comes back each time.
                _offersEnd.Raise();
            }

            return Receipt.Gone;
        }

        if (inbox is null)
        {
            _inboxes.Add(slave, inbox = new Inbox());
        }

        _machine.Report(slave, epoch, inbox.Take(facts), Now, _effects);
        (SlaveId, FrameworkCall)[] overrulings = [.. _effects.Overrulings];
        CarryOut();
        if (overrulings.Length > 0 && !await Overrule(overrulings))
        {
            return Receipt.Busy;
        }

        if (facts.Items.Any(fact => fact is SlaveFact.TasksListed))
        {
            // It has a session: what it could not take without one, it takes now.
            _slaves.Find(slave)?.Repeat();
        }

        return Receipt.Taken;
    }

    public Task<FrameworkReport?> ReportToAllocator() => Task.FromResult(Report());

    public Task<FrameworkView?> Describe() => Task.FromResult(_state.State.Info is { } info ? View(info) : null);

    public async IAsyncEnumerable<FrameworkPage> ReadPages(EndsMark? follow)
    {
        if ((_state.State.Info is { } info ? View(info) : follow is null ? null : _completed) is not { } view)
        {
            yield break;
        }

        // The lists are those of this moment and do not change; adding them up is not for the grain's own turn.
        view = follow is { } mark ? view with { Ended = _machine.Ends.Read(mark) } : view;
        var held = await Task.Run(() => FrameworkPages.HeldBy(view));
        foreach (var page in FrameworkPages.Of(view, held))
        {
            yield return page;
        }
    }

    public Task<TaskSummary?> FindTask(TaskId task, ITaskGrain? watcher)
    {
        var found = _machine.Find(task);
        if (watcher is not null && found?.State.IsTerminal() == false)
        {
            _watchers[task] = watcher;
        }

        return Task.FromResult(found);
    }

    private FrameworkView View(FrameworkInfo info) => _machine.Describe(info) with
    {
        RegisteredAt = _state.State.RegisteredAt,
        ReregisteredAt = _state.State.ReregisteredAt,
    };

    private SchedulerLine? Heard(Epoch epoch)
    {
        if (_scheduler is null || _scheduler.Epoch != epoch)
        {
            return null;
        }

        _scheduler.Misses = 0;
        return _scheduler;
    }

    private sealed record SchedulerLine(Epoch Epoch, Guid Scheduler, ISchedulerObserver Observer, Outbox<SchedulerEvent> Events, bool SpeaksHttp)
    {
        public Inbox Calls { get; } = new();

        public int Misses { get; set; }
    }
}
