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
    private readonly SchedulerSettings _settings;
    private readonly Recovery _recovery;
    private readonly SurveyPacing _pacing = new();
    private readonly HashSet<string> _ending = [];
    private AgentFacts? _facts;
    private AgentFacts? _factsForQueue;

    public SchedulerMachine(IStoredRecords stored, IServiceAccess access, SchedulerSettings settings, Turn turn)
    {
        (_settings, _recovery) = (settings, new(stored, turn));
        Services = new(stored, access, settings.Principal, _recovery, turn);
        Jobs = new(stored, access, _recovery, Services.Capacity)
        {
            Uses = Services.Uses,
            Setups = Services.Setups,
            Grants = Services.QueueGrants,
            Usage = Services.Usage,
        };
        Jobs.Webhooks.Refusal = Services.QueueGrants.WebhookRefusal;
        _workloads = [Services, Volumes, Jobs];
        Services.Attach(Jobs);
        Session = new(stored.All(ServiceRecords.Framework).GetValueOrDefault(""), settings, Services, _recovery, _workloads);
        var (table, agents, copies) = Services.Parts;
        var context = new QueueContext(table, agents, copies, Jobs, access)
        {
            Grants = Services.QueueGrants,
            FrameworkId = () => Session.FrameworkId,
            IsKeptWhole = agent => Session.KeptWhole.Contains(agent),
            IsHelper = task => Volumes.Tasks.Any(helper => helper.Task == task),
        };
        Queue = new(stored, context, _recovery, turn);
        QueueRequests = new(Queue, table, Jobs, Services.QueueGrants, access);
        Jobs.CorrectTimes(turn);
        if (_recovery.IsNew)
        {
            Services.Adoption.Restored();
            Volumes.Restored();
            Jobs.Restored(turn);
        }
    }

    public ServiceBook Services { get; }

    public JobBook Jobs { get; }

    public VolumeBook Volumes => Services.Volumes;

    public FrameworkSession Session { get; }

    public WorkQueue Queue { get; }

    public QueueRequests QueueRequests { get; }

    /// <summary>The calls that the last <see cref="Decide"/> found due. The host makes them once the turn is stored.</summary>
    public List<WebhookCall> WebhookCalls { get; private set; } = [];

    public DateTimeOffset? NextWake =>
        new[] { Services.NextWake, Volumes.NextWake, Jobs.NextWake, Queue.NextWake, Session.NextWake, SurveyAt }.Min();

    private bool ListsAll =>
        _recovery.RestoredAt is not null || Services.NeedsAgents || Services.HasUnverifiedVolumes || Jobs.UnreachableAgents.Any()
        || (_settings.WholeGpuMachines > 0 && Session.IsGatheringGpus) || Queue.NeedsAgents;

    private bool ReadsQuota => Services.NeedsQuota || Queue.NeedsQuota;

    private DateTimeOffset? SurveyAt =>
        ListsAll is var listsAll && (listsAll || !Services.IsEmpty || Jobs.AgentsToInspect.Any() || Queue.NeedsSurvey)
            ? _pacing.DueAt(listsAll, ReadsQuota, Queue.IsHurried)
            : null;

    public void Begin(Turn turn) => Services.Begin(turn);

    public void Decide(Turn turn)
    {
        Array.ForEach(_workloads, workload => workload.Advance(turn));
        Follow(turn);

        // The queue decides after all of the turn's inputs, because a later one may end a demand or use up a budget.
        if (_factsForQueue is { } facts) Queue.Observe(facts, turn);

        _factsForQueue = null;
        var offers = Session.OffersToMatch(turn).Where(pool => !_recovery.IsUnseen(pool.Offer.SlaveId.Value)).ToList();
        if (offers.Count > 0) Match(offers, turn);

        Follow(turn);
        Queue.Advance(turn);
        WebhookCalls = _recovery.ExclusiveHold is null ? Jobs.Webhooks.TakeDue(turn) : [];
    }

    /// <summary>The frameworks that a restore has left over. The host tears each down and calls <see cref="FrameworkEnded"/>.</summary>
    public List<FrameworkInfo> TakeFrameworksToEnd() =>
    [
        .. _recovery.Frameworks.Where(id => _recovery.Hold is null && id != Session.FrameworkId && _ending.Add(id))
            .Select(id => new FrameworkInfo { Id = new(id), Name = FrameworkSession.FrameworkName, Principal = _settings.Principal }),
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
        return _pacing.Begin(query with { Inspect = [.. agents], Opened = Volumes.DrainedAgentsInUse(), Holds = holds }, now);
    }

    /// <summary>Null means that the masters did not answer.</summary>
    public void EndSurvey(AgentFacts? answer, Turn turn)
    {
        _pacing.End(answer, turn.Now);
        if (answer is null)
        {
            Services.ExcuseOutage();
            return;
        }

        var facts = _facts = answer with { AskedAt = _pacing.AskedAt };
        Session.KeptWhole = facts.Agents is { } all ? GpuHeadroom.Choose(all.Values, _settings.WholeGpuMachines) : Session.KeptWhole;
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
        Jobs.Observe(facts, Session.FrameworkId, _settings.AgentTimeout, turn);
        _factsForQueue = facts;
    }

    /// <summary>The launch round of the services lets the jobs of higher priorities go first, so only the others are left here.</summary>
    private void Match(List<OfferPool> offers, Turn turn)
    {
        Queue.Mark(offers);
        foreach (var workload in new IWorkload[] { Services, Volumes })
        {
            offers.ForEach(offer => workload.Offer(offer, turn));
            workload.Advance(turn);
        }

        // A drained agent offers only for the sake of its volumes. Services know of drains, and jobs do not.
        Jobs.Matcher.Offer(offers.FindAll(pool => !Services.IsDrained(pool.Offer)), abovePriority: int.MinValue, turn);
        Jobs.Advance(turn);
        offers.ForEach(offer => Queue.NoteLaunches(offer, turn));
    }

    /// <summary>A step that has just begun starts its jobs, and a job's end begins the next step. Volumes stop and switch copies.</summary>
    private void Follow(Turn turn)
    {
        if (Services.FollowsJobs || Services.HasUnplanned) Services.Advance(turn);
    }

    private List<(TaskId Task, SlaveId Agent)> Tasks() => [.. _workloads.SelectMany(workload => workload.Tasks)];

    private bool Update(TaskStatus status, Turn turn) => _workloads.Any(workload => workload.Update(status, turn));

    private void Recover(AgentFacts facts, DateTimeOffset restoredAt, Turn turn)
    {
        var holds = (_recovery.Hold, _recovery.ExclusiveHold, _recovery.NewVolumesHold);
        if (facts.Inspected.Where(agent => _recovery.IsUnseen(agent.Info.Id!.Value.Value)).ToList() is [_, ..] unseen)
        {
            Adopt(unseen, turn);
            Services.Adoption.KeepAdoptedCopies(restoredAt);
            Session.ReconcileSoon(turn);
        }

        _recovery.Observe(facts, turn);
        if (_recovery is { Hold: null, NewestFramework: { } newest } && (holds.Hold is not null || Session.FrameworkId is null)
            && !_ending.Contains(newest))
        {
            Session.PrepareSubscription(newest, turn);
        }

        if (holds != (_recovery.Hold, _recovery.ExclusiveHold, _recovery.NewVolumesHold))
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
