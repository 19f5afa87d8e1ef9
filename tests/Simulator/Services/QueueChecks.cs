using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Rules 12 to 14: what preemption may take, how often an index starts, and that the queue comes to rest.</summary>
internal sealed class QueueChecks(SimulatedCluster cluster, SimulatedServices services, QueueUsers users)
{
    private readonly Dictionary<Unit, List<SimulatedTask>> _starts = [];
    private readonly Dictionary<(string Job, DateTimeOffset PlannedAt), int> _retries = [];
    private readonly Dictionary<(string Job, DateTimeOffset PlannedAt), JobRun> _runs = [];
    private readonly HashSet<(string Job, DateTimeOffset PlannedAt)> _succeeded = [];
    private readonly HashSet<string> _preempted = [];

    /// <summary>By agent ID: the CPUs of the victims of its present hold, and the CPUs that were held in all.</summary>
    private readonly Dictionary<string, (List<double> Victims, double Held)> _taken = [];

    public void Retried(string job, DateTimeOffset plannedAt) =>
        _retries[(job, plannedAt)] = _retries.GetValueOrDefault((job, plannedAt)) + 1;

    public void Started(SimulatedTask task)
    {
        if (MesosOrleans.Tasks.TaskIds.ParseRun(task.Id) is not { } name)
            return;

        var key = (name.JobId, Milliseconds(name.PlannedAt));
        var unit = new Unit(name.JobId, name.PlannedAt, name.Index);
        _starts.TryAdd(unit, []);
        _starts[unit].Add(task);
        var retries = users.JobOf(name.JobId).Retries;
        var counted = _starts[unit].Count(one => !_preempted.Contains(one.Id) && !(one.Launch.WasDrained && retries > 0));
        var rounds = _retries.Where(one => (one.Key.Job, Milliseconds(one.Key.PlannedAt)) == key).Sum(one => one.Value) + 1;
        if (counted > (retries + 1) * rounds)
            cluster.Model.Violate("rule 13", $"an index or run starts {counted} times, now as {task.Id}");
        if (task.Variable("MESOS_JOB_INDEX") != name.Index?.ToString(null, null))
            cluster.Model.Violate("rule 13", $"{task.Id} has the index {task.Variable("MESOS_JOB_INDEX")}");

        var parents = _runs.GetValueOrDefault(key)?.Parents ?? [];
        if (parents.FirstOrDefault(parent => !_succeeded.Contains((parent.JobId, parent.PlannedAt))) is { } early)
            cluster.Model.Violate("rule 13", $"{task.Id} starts before {early.JobId} has succeeded");
    }

    public void Storing(Turn turn, ServicesActivation scheduler)
    {
        foreach (var (_, job) in services.Store.JobsIn(turn))
            Check(job);

        // A copy that starts elsewhere uses quota that was freed for another, which may then need further victims.
        if (turn.Writes.Values.Any(record => record is CopyRecord { Task: { ServiceId: QueueUsers.Urgent, State: TaskState.Staging } }))
            _taken.Clear();

        var attempts = scheduler.Machine.Jobs.Attempts.ToList();
        foreach (var attempt in attempts.Where(one => one.Run.IsPreempted && _preempted.Add(one.Run.TaskId!)))
        {
            var job = users.JobOf(attempt.Definition.Id);
            CheckVictim(attempt.Run.TaskId!, attempt.Run.AgentId!, job.Task, job.Priority, job.IsPreemptible, turn);
        }

        foreach (var copy in scheduler.Machine.State.Services.Copies.Values.Where(IsNewVictim))
            CheckCopy(copy, turn);
        foreach (var ((_, agent), record) in turn.Writes.Where(write => write.Key.Kind == AgentHold.Kind.Name))
        {
            cluster.Trace?.Invoke(record is AgentHold hold
                ? $"{hold.Work} holds {hold.Total} on {agent}, with the victims [{string.Join(' ', hold.Victims)}]"
                : $"the hold on {agent} ends");
            // A restore can end a hold without a write.
            if (record is null || services.Store.Find(AgentHold.Kind, agent) is null) _taken.Remove(agent);
        }

        foreach (var array in scheduler.Machine.Jobs.Arrays.Open.All)
            Check(array);
    }

    /// <summary>Returns what still has to happen, or null.</summary>
    public string? Unsettled()
    {
        if (services.Scheduler is not { Snapshot: { } snapshot, Silo.Alive: true } scheduler || services.Store.Writer != scheduler)
            return "rule 8: no scheduler runs";
        if (services.Machines.FirstOrDefault(machine => machine.Agent is not { IsRegistered: true }) is { } absent)
            return $"invariant 7: {absent.Name} is not registered";
        if (scheduler.Machine.Jobs.Attempts.FirstOrDefault() is { } attempt)
            return $"rule 14: {attempt.Run.TaskId} does not end";
        if (services.Store.All(AgentHold.Kind).Values.FirstOrDefault() is { } hold)
            return $"rule 14: a hold remains: {hold}";
        if (!cluster.Silos.Allocator().ReadOrders().Holds.IsEmpty)
            return "rule 14: the allocator keeps a hold that has ended";

        var listed = snapshot.View(null).Services.SelectMany(service => service.Tasks).Select(copy => copy.Id);
        if (services.Tasks.Running.Select(task => task.Id).Except(listed).FirstOrDefault() is { } unknown)
            return $"rule 4: {unknown} runs, and the API does not list it";

        return scheduler.Machine.Jobs.Read(null).Select(Unfinished).FirstOrDefault(problem => problem is not null)
            ?? scheduler.Machine.Demands.InOrder().Select(Starving).FirstOrDefault(problem => problem is not null)
            ?? cluster.Maintenance?.Unsettled();
    }

    private static DateTimeOffset Milliseconds(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    private static string? Unfinished(Job job)
    {
        var stuck = job.Active.FirstOrDefault(run => run is { RetryAt: not null } or { Array: { NeedsRoom: false } });
        return stuck is null ? null : $"rule 14: a run of {job.Definition.Id} does not end: {stuck}";
    }

    private bool IsNewVictim(CopyState copy) =>
        copy.StopReason?.Contains("Preempted", StringComparison.Ordinal) == true && _preempted.Add(copy.Task.Id);

    /// <summary>At rest, only the preemptible service can be in the way. Quota and reservations can be other causes.</summary>
    private string? Starving(QueuedWork work)
    {
        if (cluster.Quota is not null || cluster.Scenario.Services!.HasStaticReservations)
            return null;

        var mayPreempt = work.Priority >= 0 && work.PreemptsFrom <= cluster.World.GetUtcNow() && users.Budget == QueueUsers.SpareCopies;
        var fits = services.Machines.Any(machine => machine.Total.Cpus - machine.Used.Cpus + Preemptible(machine) >= work.Work.Task.Cpus);
        return fits ? $"rule 14: {work.Key} could run, and waits" : null;

        double Preemptible(SimulatedMachine machine) =>
            services.Tasks.Running.Where(task => mayPreempt && task.Machine == machine && task.Service == QueueUsers.Spare)
                .Sum(task => task.Cpus);
    }

    private void Check(Job job)
    {
        var id = job.Definition.Id;
        if (job.Failure is not null)
            cluster.Model.Violate("rule 9", $"{id} has failed: {job.Failure}");

        foreach (var run in job.Active.Concat(job.History))
        {
            _runs[(id, Milliseconds(run.PlannedAt))] = run;
            if (run.State == JobRunState.Succeeded && _succeeded.Add((id, run.PlannedAt)))
                CheckSuccess(id, run);
            if (run is { State: JobRunState.Stopped, IsRestored: false } && run.Message!.StartsWith("Preempted", StringComparison.Ordinal))
                cluster.Model.Violate("rule 12", $"a preemption ends run {run.Id} of {id}");
        }
    }

    private void CheckSuccess(string job, JobRun run)
    {
        var started = _starts.Keys.Count(unit => unit.Job == job && unit.PlannedAt == Milliseconds(run.PlannedAt));
        if (started < (run.Array?.Total ?? 1) || run.Array?.Succeeded != run.Array?.Total)
            cluster.Model.Violate("rule 13", $"run {run.Id} of {job} succeeds with {started} started: {run.Array}");
    }

    private void Check(ArrayRun array)
    {
        var counts = array.Counts;
        var outcomes = array.Indices.From(0).Count(index => array.FindActive(index) is null && array.FindOutcome(index) is not null);
        if (counts.Succeeded + counts.Failed + counts.Stopped != outcomes || counts.Running != array.Active.Count(run => run.HasTask))
            cluster.Model.Violate("rule 13", $"the counts of {array.Record.JobId} do not add up: {counts}");
        if (counts.Running > array.Definition.Parallelism && !array.Parent.IsRestored)
            cluster.Model.Violate("rule 13", $"{array.Record.JobId} runs {counts.Running} indices at once");
    }

    private void CheckCopy(CopyState copy, Turn turn)
    {
        var service = users.ServiceOf(copy.Service.Id, 0);
        CheckVictim(copy.Task.Id, copy.Task.AgentId, service.Task, service.Priority, service.IsPreemptible, turn);
        var serving = copy.Service.Copies.Count(one => one is { IsLive: true, Task.State: TaskState.Running });
        if (copy.Record.HealthySince is not null && serving < QueueUsers.SpareCopies - users.Budget)
            cluster.Model.Violate("rule 12", $"a preemption leaves {serving} copies of {service.Id}, which is beyond its budget");
    }

    private void CheckVictim(string task, string agent, TaskTemplate template, int priority, bool hasOptedIn, Turn turn)
    {
        cluster.Trace?.Invoke($"the scheduler preempts {task}");

        // A victim that frees quota may run on another agent than the held one.
        var unchanged = services.Store.All(AgentHold.Kind)
            .Where(hold => turn.Writes.GetValueOrDefault((AgentHold.Kind.Name, hold.Key)) is null);
        agent = turn.Writes.FirstOrDefault(write => write.Value is AgentHold hold && hold.Victims.Contains(task)).Key.Key
            ?? unchanged.FirstOrDefault(hold => hold.Value.Victims.Contains(task)).Key ?? agent;
        if (services.Store.Find(AgentHold.Kind, agent) is not { } stored)
        {
            cluster.Model.Violate("rule 12", $"{task} is preempted without a stored hold");
            return;
        }

        if (cluster.Silos.Allocator() is { IsReady: true } allocator && !allocator.ReadOrders().Holds.ContainsKey(agent))
            cluster.Model.Violate("rule 12", $"{task} is preempted before its hold is in force");
        if (!hasOptedIn || priority >= stored.Priority)
            cluster.Model.Violate("rule 12", $"{task} is preempted, but has not opted in, or is not lower than {stored.Work}");

        // Higher work may take the room that was freed for lower work, so only the highest has an exact bound.
        var hold = turn.Writes.GetValueOrDefault((AgentHold.Kind.Name, agent)) as AgentHold ?? stored;
        var (victims, held) = _taken.GetValueOrDefault(agent, ([], 0));
        held = Math.Max(held, hold.Total.Cpus + CpusOverLimit(hold.Role));
        victims.Add(template.Cpus);
        _taken[agent] = (victims, held);
        if (hold.Work == QueueUsers.Urgent && victims.Sum() - victims.Min() >= held)
            cluster.Model.Violate("rule 12", $"victims with {victims.Sum()} CPUs are more than needed for {held}");
    }

    /// <summary>A role whose limit was lowered must first get back under it.</summary>
    private double CpusOverLimit(string role)
    {
        if (cluster.Silos.Allocator() is not { IsReady: true } allocator
            || !allocator.ReadUsage().Roles.TryGetValue(role, out var usage))
            return 0;

        return usage.Quota.Limits.TryGetValue("cpus", out var limit) ? Math.Max(0, usage.Consumed.GetValueOrDefault("cpus") - limit) : 0;
    }

    /// <summary>A run, or one index of it.</summary>
    private sealed record Unit(string Job, DateTimeOffset PlannedAt, int? Index);
}
