using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Reservations;
using MesosOrleans.Services;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

/// <summary>A <see cref="SchedulerMachine"/> whose agents keep reservations and volumes, and check operations as the masters do.</summary>
internal sealed class VolumeWorld : IStoredRecords, IServiceAccess
{
    public const string Principal = "scheduler";

    private readonly Dictionary<(string Kind, string Key), object> _records = [];
    private readonly Queue<TaskStatus> _updates = new();

    /// <param name="agents">The resources of the agents <c>m0</c>, <c>m1</c> and so on.</param>
    public VolumeWorld(params string[] agents)
    {
        Totals = agents.Index().ToDictionary(one => $"m{one.Index}", one => Resources.Parse(one.Item));
        FailOver();
    }

    public DateTimeOffset Now { get; private set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public SchedulerMachine Machine { get; private set; } = null!;

    public ServiceSnapshot Snapshot { get; private set; } = null!;

    public Dictionary<string, Resources> Totals { get; }

    /// <summary>These agents are in no list, make no offers and answer no kills.</summary>
    public HashSet<string> Away { get; } = [];

    public List<TaskInfo> Running { get; } = [];

    public List<TaskInfo> Launches { get; } = [];

    public ServiceStatus Db => Snapshot.Services["/db"].Status;

    public IEnumerable<Resource> Volumes => Totals.Values.SelectMany(total => total.Volumes.List);

    public string DefaultUser => "www";

    public static ServiceDefinition Database(params double[] sizes) => new()
    {
        Id = "/db",
        Instances = 1,
        Task = new() { Cmd = "db", Cpus = 1, Mem = 8 },
        Volumes = [.. sizes.Select((size, index) => new PersistentVolume { ContainerPath = $"data{index}", Size = size })],
        Update = new() { MinimumHealthCapacity = 0, MaximumOverCapacity = 0, DeadlineSeconds = 40, AutoRevert = true },
    };

    public string? LaunchError(TaskTemplate task) => null;

    public string? Refusal(string? principal, TaskTemplate task, bool hasVolumes) =>
        principal is null || principal == task.User ? null : "no";

    public IReadOnlyDictionary<string, T> All<T>(RecordKind<T> kind) =>
        _records.Where(pair => pair.Key.Kind == kind.Name).ToDictionary(pair => pair.Key.Key, pair => (T)pair.Value);

    public ServiceResult Put(ServiceDefinition app, int seconds = 30) =>
        Change(new() { Edits = [new() { Id = app.Id, Definition = app }], Force = true }, seconds);

    public ServiceResult Change(ServiceChange change, int seconds = 30) => Ask(book => book.Requests.Change(change), seconds);

    public ServiceResult Ask(Func<ServiceBook, ServiceResult> request, int seconds = 30)
    {
        ServiceResult result = null!;
        Turn(_ => result = request(Machine.Services));
        Pass(seconds);
        return result;
    }

    public Deployment Outcome(ServiceResult result) => Snapshot.Deployments[result.Deployment!.Id];

    public void FailOver()
    {
        Turn(turn => Machine = new(this, this, new(Principal, _ => true, TimeSpan.FromMinutes(1)), turn));
        Running.ForEach(task => Report(task, TaskState.Running));
    }

    public void Report(TaskInfo task, TaskState state) =>
        _updates.Enqueue(new() { TaskId = task.TaskId, SlaveId = task.SlaveId, State = state, Message = $"{state}" });

    /// <summary>Applies an operation as an operator's call does.</summary>
    public void Apply(string agent, OfferOperation operation)
    {
        Assert.Null(OperationValidation.Validate(operation, null));
        Assert.True(ResourceConversion.TryApply(operation, Totals[agent], UsedOn(agent), out var after, out var error), error);
        Totals[agent] = after;
    }

    public Dictionary<(string Kind, string Key), object> Backup() => new(_records);

    /// <summary>Restores the cluster. The scheduler then inspects the agents that are there, and adopts their tasks.</summary>
    public void Restore(Dictionary<(string Kind, string Key), object> backup)
    {
        _records.Clear();
        foreach (var (key, value) in backup) _records[key] = value;
        _records[(ServiceRecords.Restored.Name, "")] = "";
        Turn(turn => Machine = new(this, this, new(Principal, _ => true, TimeSpan.FromMinutes(1)), turn));
    }

    public void Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            Now = Now.AddSeconds(1);
            while (_updates.TryDequeue(out var status))
            {
                Running.RemoveAll(task => task.TaskId == status.TaskId && status.State.IsTerminal());
                Turn(turn => Machine.Services.Update(status, turn));
            }

            Survey();
            Machine.Session.WantedRoles.Distinct().ToList().ForEach(Offer);
        }
    }

    private static TaskSummary SummaryOf(TaskInfo task) => new()
    {
        Name = task.Name,
        TaskId = task.TaskId,
        FrameworkId = new("framework"),
        SlaveId = task.SlaveId,
        State = TaskState.Running,
        Resources = task.Resources,
        Labels = task.Labels,
        Role = ChangePlan.VolumeRole,
    };

    private void Survey()
    {
        if (Machine.BeginSurvey(Now) is null)
        {
            Turn(_ => { });
            return;
        }

        var views = Totals.Keys.Except(Away).ToDictionary(agent => agent, ViewOf);
        var agents = views.ToDictionary(pair => pair.Key, pair => pair.Value.Info);
        Turn(turn => Machine.EndSurvey(new([], [], agents) { OverQuota = [], Inspected = [.. views.Values] }, turn));
    }

    private SlaveView ViewOf(string agent) => new()
    {
        Info = new() { Id = new(agent), Hostname = agent, Checkpoint = true },
        Total = Totals[agent],
        HostedFrameworks = [new("framework")],
        Tasks = [.. Running.Where(task => task.SlaveId.Value == agent).Select(SummaryOf)],
    };

    private Resources UsedOn(string agent) =>
        Running.Where(task => task.SlaveId.Value == agent).Aggregate(Resources.Empty, (sum, task) => sum + task.Resources);

    private void Offer(string role)
    {
        List<OfferPool> pools = [.. Totals.Keys.Except(Away).Select(agent => PoolOf(agent, role))];
        Turn(turn => Machine.Match(pools, turn));
        foreach (var pool in pools)
        {
            pool.Operations.ForEach(operation => Apply(pool.AgentId, operation));
            Assert.False(pool.Launches.Count > 0 && pool.Operations.Exists(one => one.Type == OperationType.GrowVolume));
            foreach (var task in pool.Launches)
            {
                Assert.True((Totals[pool.AgentId] - UsedOn(pool.AgentId)).Contains(task.Resources));
                Running.Add(task);
                Launches.Add(task);
                Report(task, TaskState.Running);
            }
        }
    }

    private OfferPool PoolOf(string agent, string role) => new(
        new()
        {
            Id = new(agent),
            FrameworkId = new("framework"),
            SlaveId = new(agent),
            Hostname = agent,
            Role = role,
            Resources = (Totals[agent] - UsedOn(agent)).AllocatableTo(role),
        },
        new(Launches.Count));

    private void Turn(Action<Turn> input)
    {
        var turn = new Turn(Now, Random.Shared);
        Machine?.Begin(turn);
        input(turn);
        Machine!.Decide(turn);
        foreach (var (key, value) in turn.Writes)
        {
            _records.Remove(key);
            if (value is not null) _records[key] = value;
        }

        Snapshot = Machine.Services.Publish(Now).Snapshot;
        var killed = Running.FindAll(task => turn.Kills.Contains(task.TaskId) && !Away.Contains(task.SlaveId.Value));
        killed.ForEach(task => Report(task, TaskState.Killed));
    }
}
