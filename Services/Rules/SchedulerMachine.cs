using MesosOrleans.Protocol;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Slaves;

namespace MesosOrleans.Services;

/// <summary>What the scheduler takes from the silos' flags.</summary>
/// <param name="Principal">The framework's principal.</param>
/// <param name="HasRole">One role that the masters do not know would have the whole framework refused.</param>
/// <param name="AgentTimeout">The least time for which an agent must be silent before the masters give it up.</param>
internal sealed record SchedulerSettings(string Principal, Func<string, bool> HasRole, TimeSpan AgentTimeout)
{
    /// <summary>In percent; see <see cref="GpuHeadroom"/>.</summary>
    public decimal WholeGpuMachines { get; init; }
}

/// <summary>
/// Every decision of the scheduler. The silo and the simulator both run it in turns: <see cref="Begin"/>, the inputs, <see cref="Decide"/>,
/// the write, <see cref="ServiceBook.Publish"/>, and only then <see cref="FrameworkSession.Send"/>.
/// </summary>
internal sealed class SchedulerMachine
{
    private readonly IWorkload[] _workloads;
    private readonly Recovery _recovery;
    private readonly StorageLedger _ledger;
    private readonly EndedWorkCollector _collector;
    private readonly SurveyPacing _pacing = new();
    private readonly HashSet<string> _ending = [];
    private AgentFacts? _facts;
    private AgentFacts? _factsForQueue;

    public SchedulerMachine(IStoredRecords stored, IServiceAccess access, SchedulerSettings settings, Turn turn)
    {
        stored = ImageUserMigration.Apply(stored, access, turn);
        State = new(stored, access, settings, turn);
        _recovery = State.Recovery;

        Jobs = new(stored, State);
        Services = new(State, Jobs);
        Volumes = new(stored, State);
        _workloads = [Services, Volumes, Jobs];

        Demands = new([.. _workloads.Select(workload => workload.Demands)]);
        Session = new(stored.All(ServiceRecords.Framework).GetValueOrDefault(""), State, Services, Demands, _workloads);
        Queue = new(stored, new(State, Demands, Jobs, Volumes, Session), Demands, _recovery, turn);
        QueueRequests = new(State, Demands, Queue, Jobs, Volumes);

        Jobs.Migrate(turn);
        _ledger = new(stored, State.Capacity, turn);
        _collector = new(State.Capacity, [new EndedJobs(State, Jobs, _ledger), new OldVersions(State.Services, _ledger)], turn);

        Jobs.CorrectTimes(turn);
        WithdrawnPriorities.Lower(stored, State.Services, Jobs, turn);
        if (_recovery.IsNew)
        {
            Services.Adoption.Restored();
            Volumes.Restored();
            Jobs.Restored(turn);
        }

        State.RemovedUsers.PauseJobs(Jobs, turn);
    }

    public SchedulerState State { get; }

    public ServiceBook Services { get; }

    public JobBook Jobs { get; }

    public VolumeBook Volumes { get; }

    public DemandTable Demands { get; }

    public FrameworkSession Session { get; }

    public WorkQueue Queue { get; }

    public QueueRequests QueueRequests { get; }

    /// <summary>The calls that the last <see cref="Decide"/> found due. The host makes them once the turn is stored.</summary>
    public List<WebhookCall> WebhookCalls { get; private set; } = [];

    public DateTimeOffset? NextWake =>
        new[] { Services.NextWake, Volumes.NextWake, Jobs.NextWake, Queue.NextWake, Session.NextWake, SurveyAt }.Min();

    private bool ListsAll =>
        _recovery.RestoredAt is not null || Services.NeedsAgents || Services.HasUnverifiedVolumes || Jobs.UnreachableAgents.Any()
        || (State.Settings.WholeGpuMachines > 0 && Session.IsGatheringGpus) || Queue.NeedsAgents;

    private bool ReadsQuota => Services.NeedsQuota || Queue.NeedsQuota;

    private bool NeedsSurvey => !Services.IsEmpty || Jobs.AgentsToInspect.Any() || Queue.NeedsSurvey || State.Jobs.HasPinnedJobs;

    private DateTimeOffset? SurveyAt =>
        ListsAll is var listsAll && (listsAll || NeedsSurvey)
            ? _pacing.DueAt(listsAll, ReadsQuota, Queue.IsHurried)
            : null;

    /// <summary>All calls until <see cref="ServiceBook.Publish"/> belong to this turn.</summary>
    public void Begin(Turn turn)
    {
        turn.Ledger = _ledger;
        _collector.Begin(turn);
        State.Services.Turn = turn;
    }

    /// <summary>Runs the phases of a turn, after its inputs.</summary>
    public void Decide(Turn turn)
    {
        Advance(turn);
        ReviewHolds(turn);
        Match(TakeOffers(turn), turn);
        Settle(turn);
    }

    /// <summary>Phase 1: each workload follows its timers and the inputs. Afterwards the demands are those of this turn.</summary>
    public void Advance(Turn turn)
    {
        Jobs.Advance(turn);
        Services.Advance(turn);
        Volumes.Advance();
    }

    /// <summary>Phase 3: the demands take the offers.</summary>
    public void Match(List<OfferPool> offers, Turn turn)
    {
        if (offers is []) return;

        foreach (var offer in offers.Where(offer => offer.Place.Owners != State.Agents.Owners))
        {
            offer.Place = offer.Place with { Owners = State.Agents.Owners };
        }

        ReadVolumes(offers);
        Queue.Mark(offers, turn);
        new Matcher(offers, turn).Match(Demands);
        offers.ForEach(offer => Queue.NoteLaunches(offer, turn));

        // The launch of a helper can be the moment to stop its copy.
        Volumes.Advance();
    }

    /// <summary>The frameworks that a restore has left over. The host tears each down and calls <see cref="FrameworkEnded"/>.</summary>
    public List<FrameworkInfo> TakeFrameworksToEnd() =>
    [
        .. _recovery.Frameworks.Where(id => _recovery.Pause is null && id != Session.FrameworkId && _ending.Add(id))
            .Select(id => new FrameworkInfo { Id = new(id), Name = FrameworkSession.FrameworkName, Principal = State.Settings.Principal }),
    ];

    public void FrameworkEnded(FrameworkId id, Turn turn) => _recovery.FrameworkEnded(id.Value, turn);

    /// <summary>The question to the masters that is due, if any. <see cref="EndSurvey"/> must follow it.</summary>
    public AgentQuery? BeginSurvey(DateTimeOffset now)
    {
        if (!(SurveyAt <= now))
        {
            return null;
        }

        HashSet<string> away = [.. Services.UnreachableAgents, .. Jobs.UnreachableAgents, .. _recovery.Unseen];
        var query = new AgentQuery(ListsAll, ReadsQuota, []);
        var (ofQueue, holds) = Queue.BeginSurvey();
        var agents = _recovery.Awaited.Union(Services.AgentsToInspect).Union(Volumes.Marks.AgentsToInspect).Union(Jobs.AgentsToInspect)
            .Union(_facts?.Successors(away) ?? []).Union(ofQueue);
        return _pacing.Begin(query with { Inspect = [.. agents], Opened = Volumes.ClosedAgentsInUse(), Holds = holds }, now);
    }

    /// <summary>Null means that the masters did not answer.</summary>
    public void EndSurvey(AgentFacts? answer, Turn turn)
    {
        _pacing.End(answer, turn.Now);
        if (answer is null)
        {
            Session.ExcuseOutage();
            return;
        }

        var facts = _facts = answer with { AskedAt = _pacing.AskedAt };
        if (facts.Agents is { } all) State.Agents.KeepWhole(all.Values, State.Settings.WholeGpuMachines);
        if (facts.Replaced(_recovery.Awaited) is { Count: > 0 } replaced)
        {
            Tasks().FindAll(one => replaced.Contains(one.Agent.Value))
                .ForEach(one => Update(AgentReports.Replaced(one.Task, one.Agent), turn));
        }

        if (_recovery.RestoredAt is { } restoredAt)
        {
            Recover(facts, restoredAt, turn);
        }

        Services.Observe(facts);
        foreach (var agent in facts.Inspected)
        {
            Volumes.Marks.Verify(agent);
        }

        Jobs.Observe(facts, Session.FrameworkId, State.Settings.AgentTimeout, turn);
        _factsForQueue = facts;
    }

    /// <summary>Phase 2: the queue holds and picks victims. It follows all inputs, because one may end a demand or a budget.</summary>
    private void ReviewHolds(Turn turn)
    {
        if (_factsForQueue is { } facts) Queue.Observe(facts, turn);
        _factsForQueue = null;
    }

    private List<OfferPool> TakeOffers(Turn turn) => Session.OffersToMatch(turn).FindAll(pool => !_recovery.IsUnseen(pool.AgentId));

    /// <summary>An offer is how a volume shows up, and that can change what its service wants.</summary>
    private void ReadVolumes(List<OfferPool> offers)
    {
        Services.FindVolumes(offers);
        offers.ForEach(Volumes.Marks.Offer);
        Services.Plan();
        Services.WithholdRoom(offers);
    }

    /// <summary>Phase 4: victims stop, the services follow, the queue chooses whom to help, and ended work gives way.</summary>
    private void Settle(Turn turn)
    {
        Queue.Preempt(turn);
        Services.Plan();
        Queue.Advance(turn);
        _collector.Collect(turn);
        WebhookCalls = _recovery.ExclusivePause is null ? Jobs.Webhooks.TakeDue(turn) : [];
    }

    private List<(TaskId Task, SlaveId Agent)> Tasks() => [.. _workloads.SelectMany(workload => workload.Tasks)];

    private bool Update(TaskStatus status, Turn turn) => _workloads.Any(workload => workload.Update(status, turn));

    private void Recover(AgentFacts facts, DateTimeOffset restoredAt, Turn turn)
    {
        var pauses = (_recovery.Pause, _recovery.ExclusivePause, _recovery.NewVolumesPause);
        if (facts.Inspected.Where(agent => _recovery.IsUnseen(agent.Info.Id!.Value.Value)).ToList() is [_, ..] unseen)
        {
            Adopt(unseen, turn);
            Services.Adoption.KeepAdoptedCopies(restoredAt);
            Session.ReconcileSoon(turn);
        }

        _recovery.Observe(facts, turn);
        if (_recovery is { Pause: null, NewestFramework: { } newest } && (pauses.Pause is not null || Session.FrameworkId is null)
            && !_ending.Contains(newest))
        {
            Session.PrepareSubscription(newest, turn);
        }

        if (pauses != (_recovery.Pause, _recovery.ExclusivePause, _recovery.NewVolumesPause))
        {
            Services.ReplanAll();
        }
    }

    /// <summary>Nothing was launched on these agents since the restore, so their views are complete.</summary>
    private void Adopt(List<SlaveView> agents, Turn turn)
    {
        var stored = Tasks().ToLookup(one => one.Agent, one => one.Task);
        foreach (var agent in agents)
        {
            var id = agent.Info.Id!.Value;
            stored[id].Except(OwnTasks(agent).Select(task => task.TaskId)).ToList()
                .ForEach(task => Update(AgentReports.Absent(task, id), turn));
        }

        foreach (var agent in agents)
        {
            foreach (var task in OwnTasks(agent).Where(task => !Update(AgentReports.Latest(task), turn)))
            {
                Services.Adoption.Adopt(task, agent);
                Jobs.Adopt(task, agent, turn);
                Update(AgentReports.Latest(task), turn);
            }

            Services.FindVolumes(agent);
            _recovery.See(agent, turn);
        }

        IEnumerable<TaskSummary> OwnTasks(SlaveView agent) =>
            agent.Tasks.Where(task => task.FrameworkId.Value == Session.FrameworkId || agent.HostedFrameworks.Contains(task.FrameworkId));
    }
}
