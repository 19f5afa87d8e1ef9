using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Registrar;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>
/// A whole <see cref="SchedulerMachine"/> on agents in memory, without faults or delays. Each free resource is offered at once, and each
/// task runs until its owner ends it. It serves examples and the replay of traces; <see cref="ClusterSimulation"/> has the real masters.
/// </summary>
internal sealed class MemoryCluster : IStoredRecords, IServiceAccess, ISchedulerDriver
{
    private static readonly FrameworkId Framework = new("services");

    private readonly Queue<SchedulerEvent> _events = new();
    private readonly Dictionary<string, SlaveInfo> _agents = [];
    private readonly Dictionary<OfferId, Offer> _offers = [];
    private readonly HashSet<string> _wanted = [];

    /// <summary>The agents and roles that have declined what is free now.</summary>
    private readonly HashSet<(string Agent, string Role)> _declined = [];

    /// <summary>When the refusals of less than a second end.</summary>
    private readonly Dictionary<(string Agent, string Role), DateTimeOffset> _briefRefusals = [];

    private readonly Random _random = new(0);
    private int _offerCount;

    public MemoryCluster(IEnumerable<SlaveInfo> agents)
    {
        foreach (var agent in agents)
            _agents[agent.Id!.Value.Value] = agent;
        FailOver();
    }

    public DateTimeOffset Now { get; private set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public SchedulerMachine Machine { get; private set; } = null!;

    public Dictionary<(string Kind, string Key), object> Records { get; } = [];

    public List<TaskInfo> Running { get; } = [];

    /// <summary>Tasks of another framework.</summary>
    public List<TaskSummary> Foreign { get; } = [];

    /// <summary>The reason of each kill, by task ID.</summary>
    public Dictionary<string, string?> Kills { get; } = [];

    public List<WebhookCall> WebhookCalls { get; } = [];

    /// <summary>The limits and guarantees that surveys report. Only the limits of CPUs also cut the offers.</summary>
    public Dictionary<string, RoleQuota> Quotas { get; } = [];

    /// <summary>What a survey still counts against each role for tasks that have ended.</summary>
    public double StaleCpus { get; set; }

    /// <summary>Unless this is set, a killed task goes on until <see cref="End"/>.</summary>
    public bool KillsAtOnce { get; set; } = true;

    /// <summary>Without surveys, the queue places no hold.</summary>
    public bool AnswersSurveys { get; set; } = true;

    public bool MakesOffers { get; set; } = true;

    /// <summary>The principal that may change all work. Null stands for a cluster without logins.</summary>
    public string? Operator { get; set; }

    public Action<TaskInfo> Launched { get; set; } = _ => { };

    public Action<TaskInfo> Ended { get; set; } = _ => { };

    /// <summary>Sees each turn before it is stored.</summary>
    public Action<Turn> Storing { get; set; } = _ => { };

    public string DefaultUser => "nobody";

    /// <summary>A principal may run only the role of its own name. No principal stands for an operator.</summary>
    public string? Refusal(string? principal, TaskTemplate task, bool hasVolumes) =>
        principal == Operator || task.Role == principal ? null : "Not authorized";

    public bool Shows(string? principal, TaskTemplate task) => Refusal(principal, task, hasVolumes: false) is null;

    public string? LaunchError(TaskTemplate task) => null;

    public IReadOnlyDictionary<string, T> All<T>(RecordKind<T> kind) =>
        Records.Where(record => record.Key.Kind == kind.Name).ToDictionary(record => record.Key.Key, record => (T)record.Value);

    public void FailOver()
    {
        _events.Clear();
        _offers.Clear();
        var turn = NewTurn();
        Machine = new(this, this, new("scheduler", _ => true, TimeSpan.FromMinutes(1)), turn);
        Finish(turn);
    }

    public T Ask<T>(Func<SchedulerMachine, Turn, T> request)
    {
        var turn = NewTurn();
        Machine.Begin(turn);
        var answer = request(Machine, turn);
        Finish(turn);
        return answer;
    }

    /// <summary>Moves the clock, and gives the scheduler each turn that it asks for.</summary>
    public void Pass(TimeSpan time)
    {
        var end = Now + time;
        for (Settle(); Machine.NextWake is { } wake && wake <= end; Settle())
        {
            Now = wake > Now ? wake : Now.AddMilliseconds(1);
            Ask((_, _) => true);
        }

        Skip(end);
    }

    /// <summary>Moves the clock without a turn.</summary>
    public void Skip(DateTimeOffset to) => Now = to > Now ? to : Now;

    public void End(TaskInfo task, TaskState state, string? message = null)
    {
        Running.Remove(task);
        _declined.RemoveWhere(one => one.Agent == task.SlaveId.Value || Quotas.Count > 0);
        Report(task.TaskId, task.SlaveId, state, message);
        Ended(task);
    }

    public void Report(TaskId task, SlaveId? agent, TaskState state, string? message = null) =>
        Report(new() { TaskId = task, SlaveId = agent, State = state, Message = message });

    public void Accept(Offer offer, IEnumerable<OfferOperation> operations, Filters filters)
    {
        _offers.Remove(offer.Id);
        if (filters.RefuseSeconds is > 0 and < 1) _briefRefusals[(offer.SlaveId.Value, offer.Role)] = Now.AddSeconds(0.25);
        else _declined.Add((offer.SlaveId.Value, offer.Role));

        foreach (var task in Reservations.PlacedOperation.Split(operations).Tasks.Select(task => task with { Role = offer.Role }))
        {
            Running.Add(task);
            Report(task.TaskId, task.SlaveId, TaskState.Running);
            Launched(task);
        }
    }

    public void Kill(TaskId task, string? reason)
    {
        Kills.TryAdd(task.Value, reason);
        if (KillsAtOnce && Running.Find(one => one.TaskId == task) is { } found) End(found, TaskState.Killed);
    }

    public void Suppress(IEnumerable<string> roles) => _wanted.ExceptWith(roles);

    public void Revive(IEnumerable<string> roles)
    {
        _wanted.UnionWith(roles);
        _declined.Clear();
    }

    public void Reconcile(IEnumerable<TaskStatus> tasks)
    {
        var asked = tasks.Select(status => status.TaskId).ToList();
        foreach (var id in asked is [] ? Running.Select(task => task.TaskId) : asked)
        {
            var task = Running.Find(one => one.TaskId == id);
            var state = task is null ? TaskState.Lost : TaskState.Running;
            Report(new() { TaskId = id, SlaveId = task?.SlaveId, State = state, Reason = TaskStatusReason.Reconciliation });
        }
    }

    public void Answer(InverseOffer offer, bool isAccepted) => throw new NotSupportedException("These agents have no maintenance.");

    public void Acknowledge(StatusUpdate update)
    {
        // An update is delivered once, so there is nothing to forget.
    }

    private void Report(TaskStatus status) =>
        _events.Enqueue(new SchedulerEvent.TaskUpdated(new() { FrameworkId = Framework, Status = status, Uuid = Guid.Empty }));

    private Turn NewTurn() => new(Now, _random) { NewToken = () => _random.GetHexString(64, lowercase: true) };

    private void Settle()
    {
        while (_events.Count > 0 || (MakesOffers && MakeOffers()))
        {
            Ask((machine, turn) =>
            {
                while (_events.TryDequeue(out var happening))
                    machine.Session.Handle(happening, turn);
                return true;
            });
        }
    }

    private bool MakeOffers()
    {
        List<Offer> made = [];
        foreach (var (id, agent) in _agents.Where(agent => _offers.Values.All(offer => offer.SlaveId.Value != agent.Key)))
        {
            if (_wanted.Order(StringComparer.Ordinal).FirstOrDefault(role => !Refuses(id, role)) is not { } role) continue;
            if (WithinLimit(agent.Resources - UsedOn(id), role) is not { } resources) continue;

            var offer = new Offer
            {
                Id = new($"{++_offerCount}"),
                FrameworkId = Framework,
                SlaveId = new(id),
                Hostname = agent.Hostname,
                Attributes = agent.Attributes,
                Role = role,
                Resources = resources,
            };
            _offers[offer.Id] = offer;
            made.Add(offer);
        }

        if (made is [_, ..]) _events.Enqueue(new SchedulerEvent.OffersMade([.. made]));
        return made is [_, ..];
    }

    private bool Refuses(string agent, string role) =>
        _declined.Contains((agent, role)) || Now < _briefRefusals.GetValueOrDefault((agent, role));

    private Resources? WithinLimit(Resources free, string role)
    {
        if (Quotas.GetValueOrDefault(role)?.Limits.GetValueOrDefault("cpus") is not (> 0 and var limit)) return free;

        // A refusal here does not depend on the offer's size, as a real one does, so the limit is never split between offers.
        if (_offers.Values.Any(offer => offer.Role == role)) return null;

        var room = limit - CpusOf(role);
        var excess = Math.Clamp(free.Cpus - room, 0, free.Cpus);
        return free - Resources.Of(Resource.Scalar("cpus", TaskAmounts.Milli(excess)));
    }

    private double CpusOf(string role) => Running.Where(task => task.Role == role).Sum(task => task.Resources.Cpus);

    private IEnumerable<TaskSummary> TasksOn(string agent) => Running.Where(task => task.SlaveId.Value == agent)
        .Select(task => TaskSummary.Of(Framework, task) with { State = TaskState.Running })
        .Concat(Foreign.Where(task => task.SlaveId.Value == agent));

    private Resources UsedOn(string agent) => TasksOn(agent).Aggregate(Resources.Empty, (sum, task) => sum + task.Resources);

    private void Finish(Turn turn)
    {
        Machine.Decide(turn);
        if (Machine.Session.MustSubscribe(Now)) Machine.Session.PrepareSubscription(Framework.Value, turn);

        Storing(turn);
        foreach (var (key, value) in turn.Writes)
        {
            Records.Remove(key);
            if (value is not null) Records[key] = value;
        }

        Machine.Services.Publish(Now);
        WebhookCalls.AddRange(Machine.WebhookCalls);
        if (Machine.Session.Send(this, turn) is not null)
        {
            _offers.Clear();
            _events.Enqueue(new SchedulerEvent.Subscribed(Framework, Again: false));
        }

        if (Machine.BeginSurvey(Now) is { } query && AnswersSurveys) Survey(query);
    }

    private void Survey(AgentQuery query)
    {
        var views = query.Inspect.Select(id => new SlaveView
        {
            Info = _agents[id],
            Connected = true,
            Used = UsedOn(id),
            Tasks = [.. TasksOn(id)],
            HostedFrameworks = [Framework],
        });
        var roles = Quotas.Keys.Union(Running.Select(task => task.Role!)).ToDictionary(
            role => role,
            role => new RoleUsage
            {
                Quota = Quotas.GetValueOrDefault(role, RoleQuota.None),
                Consumed = new() { ["cpus"] = CpusOf(role) + StaleCpus },
            });
        var usage = new UsageReport(roles, new() { ["cpus"] = _agents.Values.Sum(agent => agent.Resources.Cpus) });
        var facts = AgentFacts.Of(new() { Holds = query.Holds }, query.ListsAll ? _agents.Values : null, _ => false, views, usage);
        Ask((machine, turn) =>
        {
            machine.EndSurvey(facts, turn);
            return true;
        });
    }
}
