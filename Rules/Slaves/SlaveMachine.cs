using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Frameworks;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Sessions;
using MesosOrleans.Values;

namespace MesosOrleans.Slaves;

/// <summary>
/// One slave as the masters know it: session, ledger and task table, and what follows from each call (design, sections 1 and 2; Mesos 0.19 master.cpp, rules 4.2, 4.3, 8, 9).
/// <para>The agent is the last ledger and the only witness of its tasks: at a registration the table becomes what the agent shows. A task that it does not show is lost, because it was sent under an
/// epoch that the agent refuses since it composed the registration.</para>
/// <para>Deviations: a task's end frees its resources when it is reported, not when it is acknowledged, and a disconnected slave's tasks are lost only when the slave is removed or comes back
/// without them, as a silence of one ping says little of the tasks.</para>
/// </summary>
internal sealed partial class SlaveMachine(SlaveInfo info, Guid activation, Func<OfferId> newOfferId, Func<Guid> newUuid)
{
    private readonly SlaveLedger _ledger = new();
    private readonly AgentWitness _witness = new();
    private readonly HashSet<FrameworkId> _offeredTo = [];

    // The frameworks that get a list when the agent is next heard for the first time in a session. Null from then on.
    private HashSet<FrameworkId>? _untold = [];
    private LedgerReport? _lastReport;
    private ImmutableArray<TaskSummary> _history = [];
    private ImmutableArray<FrameworkId> _hostedFrameworks = [];
    private long? _firstSession;
    private bool _isHalting;

    public SlaveInfo Info { get; private set; } = info;

    /// <summary>The agent's session; none before its registration.</summary>
    public Epoch Epoch { get; private set; }

    public bool Connected { get; private set; }

    /// <summary>From the decision to remove it on, nothing is launched or offered (invariant 3).</summary>
    public bool Removing { get; private set; }

    public SlaveId Id => Info.Id!.Value;

    /// <summary>The allocator need not be told anything since the last report.</summary>
    public bool IsLedgerTold => _ledger.IsTold;

    public ImmutableArray<FrameworkId> FrameworksWithTasks => Work.Tasks.Frameworks();

    /// <inheritdoc cref="SlaveLedger.HasEndedOffer"/>
    public bool HasEndedOffer => _ledger.HasEndedOffer;

    public IReadOnlyDictionary<FrameworkRole, Resources> Held => _ledger.Held;

    public int OfferCount => _ledger.OfferCount;

    public IEnumerable<FrameworkId> Holders => _ledger.Holders;

    /// <summary>The frameworks with tasks, executors, offers or operations here.</summary>
    public IEnumerable<FrameworkId> Users =>
        Held.Count == 0 && Work.Tasks.IsEmpty && Work.Executors.IsEmpty && Operations.Records.Count == 0
        ? []
        : Holders.Union(Work.Tasks.Frameworks()).Union(Work.Executors.Frameworks)
            .Union(Operations.Records.Select(record => record.FrameworkId).OfType<FrameworkId>());

    /// <summary>The scheduled maintenance, which each offer shows.</summary>
    public Unavailability? Unavailability { get; internal set; }

    public bool IsMachineDown { get; internal set; }

    public Resources Total => _ledger.Total;

    public Resources Used => _ledger.Used;

    public Resources Offered => _ledger.Offered;

    public SlaveOperations Operations => field ??= new(_ledger);

    /// <summary>The host sets this while it submits launches.</summary>
    internal Security.SecretCatalog? Secrets { get; set; }

    /// <summary>The host sets this while it submits launches that need privileges. Null grants none.</summary>
    internal Authorization.RoleGrants? Grants { get; set; }

    internal Authorization.TeamTable? Teams { get; set; }

    internal Authorization.TeamAllowances? TeamAllowances { get; set; }

    internal AgentAllowance? Allowance { get; private set; }

    /// <summary>The agent has another <see cref="ProtocolVersion"/>. It keeps its session and its tasks, and nothing is offered.</summary>
    internal bool NeedsUpgrade { get; private set; }

    internal bool IsRunByMesos => Info.MesosVersion is not null;

    internal ForeignWork? Foreign { get; private set; }

    internal SlaveWork Work => field ??= new(Id, _ledger, newUuid);

    /// <summary>An agent whose machine shuts down still answers, but counts as disconnected.</summary>
    private bool IsPresent => Connected && !_isHalting;

    /// <summary>
    /// The agent shows what it holds. Frameworks are told once it is heard in this session (<see cref="Hear"/>): a registration that was long under way, to a silo that stood still, is not its last, and
    /// what it shows is no longer so. A new slave has no tasks to tell of, and is heard at once: if its registration was late, its agent refuses what is launched with its offers.
    /// </summary>
    /// <param name="registration">The whole truth.</param>
    /// <param name="epoch">Of the new session.</param>
    /// <param name="frameworks">All that the cluster knows. The history of others is dropped.</param>
    /// <param name="effects">Filled.</param>
    public void Register(AgentRegistration registration, Epoch epoch, ImmutableArray<FrameworkId> frameworks, SlaveEffects effects)
    {
        // The agent may have lost all that a framework had here.
        _untold ??= [];
        _untold.UnionWith(Users);
        RescindAll(effects);
        Info = registration.Info;
        Epoch = epoch;
        Connected = false;
        _isHalting = false;
        _witness.Clear();
        (_firstSession, _hostedFrameworks) = (registration.FirstNumber, HostedFramework.Among(registration.Frameworks));
        Foreign = ForeignWork.Of(registration.Frameworks);

        NeedsUpgrade = registration.NeedsUpgrade;
        Allowance = registration.Allowance;
        _ledger.Reset(registration.Total ?? Info.Resources);
        Operations.Register(registration, effects);
        Work.Restore(registration, effects);
        _untold.UnionWith(Users);
        _history = registration.History.IsEmpty ? [] : HistoryOf(registration.History, frameworks);
        if (registration.IsFirst)
        {
            Hear(effects);
        }
    }

    /// <summary>If the agent has yet to be heard in its session, the framework then gets a list even without tasks here.</summary>
    public void ListWhenHeard(FrameworkId framework) => _untold?.Add(framework);

    /// <summary>The agent does not answer: nothing more is offered.</summary>
    public void Disconnect(SlaveEffects effects)
    {
        Connected = false;
        _ledger.Touch();
        RescindAll(effects);
    }

    /// <summary>The agent is heard, so it may be offered. The first time in a session, its frameworks get their lists.</summary>
    public void Hear(SlaveEffects effects)
    {
        Connected = true;
        _ledger.Touch();
        foreach (var framework in _untold ?? [])
        {
            effects.Facts.Add((framework, List(framework)));
        }

        foreach (var ended in _history.IsEmpty ? [] : _history.GroupBy(task => task.FrameworkId))
        {
            effects.Facts.Add((ended.Key, new SlaveFact.History([.. ended])));
        }

        (_untold, _history) = (null, []);
    }

    /// <summary>It was decided to remove the slave; the registry does not know yet.</summary>
    public void BeginRemoval(SlaveEffects effects)
    {
        Removing = true;
        Disconnect(effects);
    }

    /// <summary>The registry has it: the frameworks learn that their tasks here are lost.</summary>
    /// <param name="frameworks">All that there are.</param>
    /// <param name="byOperator">False: the masters have given the slave up.</param>
    /// <param name="effects">Filled.</param>
    public void Removed(ImmutableArray<FrameworkId> frameworks, bool byOperator, SlaveEffects effects) =>
        Leave(frameworks, new SlaveFact.SlaveLost(Info.Hostname, byOperator) { IsMachineDown = IsMachineDown }, effects);

    /// <summary>The registry has the slave as unreachable. The machine is empty until its agent registers again.</summary>
    public void Suspend(ImmutableArray<FrameworkId> frameworks, DateTimeOffset since, SlaveEffects effects)
    {
        Disconnect(effects);
        Leave(frameworks, new SlaveFact.SlaveLost(Info.Hostname) { UnreachableSince = since }, effects);
        (Removing, Epoch, _untold) = (false, Epoch.None, []);
    }

    private void Leave(ImmutableArray<FrameworkId> frameworks, SlaveFact.SlaveLost lost, SlaveEffects effects)
    {
        var concerned = Work.Tasks.Frameworks().ToHashSet();
        foreach (var framework in frameworks.Union(concerned))
        {
            effects.Facts.Add((framework, lost with { Last = concerned.Contains(framework) ? List(framework) : null }));
        }

        Work.Clear();
        _ledger.Reset(Resources.Empty);
        Operations.Abandon(lost, effects);
    }

    /// <summary>The allocator proposes; what the ledger has not is left out.</summary>
    public void Offer(ReadOnlySpan<OfferRequest> requests, SlaveEffects effects)
    {
        foreach (var request in IsOutdated(requests) ? [] : requests)
        {
            var (id, framework) = (newOfferId(), request.Holder.FrameworkId);
            var isOpen = IsPresent && !Removing && !NeedsUpgrade && Work.Drain is null;
            if (!isOpen || !_ledger.TryOffer(id, request.Holder, request.Resources))
            {
                continue;
            }

            if (Foreign?.IsIsolated(framework) == true)
            {
                _ledger.Refuse(request.Holder, _ledger.Take(id), ForeignWork.RefuseSeconds, revives: long.MaxValue);
                continue;
            }

            _offeredTo.Add(framework);
            effects.Facts.Add((framework, new SlaveFact.Offered(new Offer
            {
                Id = id,
                FrameworkId = framework,
                Role = request.Holder.Role,
                SlaveId = Id,
                Hostname = Info.Hostname,
                Resources = request.Resources,
                Attributes = Info.Attributes,
                Domain = Info.Domain,
                IsRemote = Info.IsRemote,
                LacksUserNamespaces = Info.LacksUserNamespaces,
                Unavailability = Unavailability,
                ExecutorIds = Work.Executors.Of(framework),
                SlaveEpoch = Epoch,
                Ip = Info.Ip,
                Port = Info.Port,
                IsOfMesosAgent = IsRunByMesos,
            })));
        }
    }

    /// <summary>The same, of what the allocator has answered to a report.</summary>
    public void Offer(LedgerReport answered, ReadOnlySpan<OfferRequest> grants, SlaveEffects effects)
    {
        foreach (var grant in grants)
        {
            _ledger.Granted(answered.Version, grant);
        }

        Offer(grants, effects);
    }

    /// <summary>Takes in what the agent tells, in order.</summary>
    public void Report(ReadOnlySpan<AgentFact> facts, SlaveEffects effects)
    {
        foreach (var fact in facts)
        {
            switch (fact)
            {
                case AgentFact.Updated { Update: var update }:
                    Work.Update(update, effects);
                    break;
                case AgentFact.OperationEnded ended:
                    Operations.End(ended, effects);
                    break;
                case AgentFact.Message message:
                    effects.Facts.Add((message.FrameworkId, new SlaveFact.Message(message.ExecutorId, message.Data)));
                    break;
                case AgentFact.ExecutorExited exited:
                    Work.ExecutorExited(exited, effects);
                    break;
                case AgentFact.Halting:
                    _isHalting = true;
                    _ledger.Touch();
                    RescindAll(effects);
                    break;
            }
        }
    }

    /// <summary>Stops offers and launches, or resumes them for null. The planner decides which tasks to evict.</summary>
    public void Drain(SlaveDrain? drain, SlaveEffects effects)
    {
        if (drain != Work.Drain)
        {
            Work.Drain = drain;
            _ledger.Touch();
            RescindAll(effects);
        }
        else
        {
            Work.ShowIfEmpty();
        }
    }

    /// <summary>Returns null until the agent has been heard in a session.</summary>
    internal InspectedAgent? Inspect(bool allTasks)
    {
        if (Epoch == Sessions.Epoch.None || _untold is not null)
        {
            return null;
        }

        var live = Work.Tasks.Frameworks().SelectMany(framework => Work.Tasks.Of(framework)).Where(entry => !entry.Task.State.IsTerminal())
            .ToList();
        var tasks = live.ConvertAll(entry => entry.Inspect());
        return new()
        {
            Info = Info,
            Presence = IsPresent ? AgentPresence.Connected : AgentPresence.Disconnected,
            TaskCount = tasks.Count,
            Tasks = [.. tasks.Where(task => allTasks || !task.Labels.IsEmpty)],
            EmptyFor = Work.Tasks.IsEmpty ? Work.Drain : null,
            HasOffers = OfferCount > 0,
            HasVolumes = !Total.Volumes.IsEmpty,
            Volumes = [.. Total.Volumes.List.Select(one => $"{one.Role}/{one.Disk!.Persistence!.Id}").Order(StringComparer.Ordinal)],
            Outcomes = Work.Outcomes.With(live.Where((_, index) => tasks[index].IsHealthy).Select(entry => entry.Task)),
        };
    }

    /// <summary>Whether a task is known here.</summary>
    public bool Has(FrameworkId framework, TaskId task) => Work.Tasks.TryGet(framework, task, out _);

    /// <summary>An offer has waited too long for its answer. Says nothing if it is answered by now.</summary>
    public void Rescind(OfferId id, SlaveEffects effects)
    {
        if (_ledger.TimeOut(id)?.FrameworkId is { } framework)
        {
            effects.Facts.Add((framework, new SlaveFact.Rescinded(id)));
        }
    }

    /// <summary>
    /// Every framework that was offered something since the last time, or still is, is told which of its offers are out: what it does not know it gives back, and what it knows beside them it drops.
    /// </summary>
    public void Remind(SlaveEffects effects)
    {
        foreach (var framework in _offeredTo)
        {
            effects.Facts.Add((framework, OffersOf(framework)));
        }

        _offeredTo.Clear();
        _offeredTo.UnionWith(_ledger.Offers().Select(offer => offer.Framework));
    }

    /// <summary>There is no such framework any more: everything of it ends here.</summary>
    public void EndFramework(FrameworkId framework, SlaveEffects effects)
    {
        _offeredTo.Remove(framework);
        foreach (var (id, _) in _ledger.Offers(framework))
        {
            _ledger.Take(id);
        }

        Work.EndFramework(framework);
        Operations.Acknowledge(framework, null, effects);
        effects.Commands.Add(new AgentCommand.ShutdownFramework(framework));
        effects.Ended.Add(framework);
    }

    public LedgerReport ReportLedger() => _lastReport = _ledger.Report(Id, activation, IsPresent && !Removing, Info.Checkpoint) with
    {
        Hostname = Info.Hostname,
        Restrictions = AgentEligibility.RestrictionsOf(Info),
        Drain = Work.Drain,
        IsEmpty = Work.Tasks.IsEmpty,
        NeedsUpgrade = NeedsUpgrade,
    };

    /// <summary>
    /// The answer to requests that rest on an outdated report; null for others. A new report would outdate the allocator's next requests
    /// in turn, and so on for ever.
    /// </summary>
    public LedgerReport? AnswerOutdated(ReadOnlySpan<OfferRequest> requests) => IsOutdated(requests) ? _lastReport : null;

    public SlaveView Describe(DateTimeOffset? registeredAt, DateTimeOffset? reregisteredAt) => Summarize(registeredAt, reregisteredAt) with
    {
        Tasks = Work.Tasks.All(),
        Executors = Work.Executors.All,
        Session = Epoch.Number,
        FirstSession = _firstSession,
        HostedFrameworks = _hostedFrameworks,
        Principals = Foreign?.Principals,
    };

    public SlaveView Summarize(DateTimeOffset? registeredAt, DateTimeOffset? reregisteredAt) => new()
    {
        Info = Info,
        Connected = IsPresent,
        RegisteredAt = registeredAt,
        ReregisteredAt = reregisteredAt,
        Used = _ledger.Used,
        Offered = _ledger.Offered,
        HeldShares = _ledger.HeldShares(),
        OfferedShares = _ledger.OfferedShares(),
        HasExecutors = !Work.Executors.IsEmpty,
        Allowance = Allowance,
        NeedsUpgrade = NeedsUpgrade,
        ConvertedTotal = Total.HasDetails ? Total : null,
        Reservations = Operations.Usage,
        Operations = [.. Operations.Records],
    };

    /// <summary>Takes back all offers that were not answered.</summary>
    public void RescindAll(SlaveEffects effects)
    {
        foreach (var (id, framework) in _ledger.Offers())
        {
            _ledger.Take(id);
            effects.Facts.Add((framework, new SlaveFact.Rescinded(id)));
        }
    }

    private bool IsOutdated(ReadOnlySpan<OfferRequest> requests) =>
        requests is [{ Basis: { } basis }, ..] && (basis.Activation != activation || basis.Number != _lastReport?.Version);

    private SlaveFact.OffersStand OffersOf(FrameworkId framework) => new(Epoch, [.. _ledger.Offers(framework).Select(offer => offer.Id)]);

    internal SlaveFact.TasksListed List(FrameworkId framework)
    {
        var entries = Work.Tasks.Of(framework);
        return new SlaveFact.TasksListed(
            Epoch, [.. entries.Select(entry => entry.Task)], [.. entries.SelectMany(entry => entry.Pending)])
        { Operations = Operations.Of(framework), Principal = Foreign?.Principals.GetValueOrDefault(framework) };
    }

    private ImmutableArray<TaskSummary> HistoryOf(ImmutableArray<TaskSummary> shown, ImmutableArray<FrameworkId> frameworks) =>
        [.. shown.Where(task => frameworks.Contains(task.FrameworkId)).Select(Work.OfThisSlave)];
}
