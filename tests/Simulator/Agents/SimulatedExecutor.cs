using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Executors;
using MesosOrleans.Protocol;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>
/// The container of a framework's own executor. The executor keeps its tasks and updates until the agent acknowledges them, and shows them
/// to the next agent. It exits when it is idle. Some executors subscribe too late, and some ignore a shutdown.
/// </summary>
internal sealed class SimulatedExecutor(SimulatedCluster cluster, SimulatedMachine machine, RunKey run)
    : SimulatedContainer(cluster, machine, run), IExecutorConnection
{
    private const int LatePercent = 5;
    private const int DeafPercent = 20;

    private readonly List<TaskInfo> _unacknowledgedTasks = [];
    private readonly List<StatusUpdate> _unacknowledgedUpdates = [];
    private SimulatedAgentWork? _agent;

    public override void Start() => SubscribeLater(SimulatedAgentWork.RegistrationTimeout);

    /// <summary>Subscribes with the current agent, which waits for <paramref name="timeout"/>.</summary>
    public void SubscribeLater(TimeSpan timeout)
    {
        var agent = Machine.Agent!.Work;
        var delay = Cluster.World.Between(10, 1_000);
        if (Cluster.Chance(LatePercent))
            delay += timeout - TimeSpan.FromMilliseconds(500);
        agent.After(delay, () => Subscribe(agent));
    }

    public override void EndTask(LaunchModel launch, bool isSuccess) => EndTask(launch, isSuccess ? TaskState.Finished : TaskState.Failed);

    public void Crash() => End(Failure);

    public void Send(ExecutorEvent sent)
    {
        if (Exit is not null)
            return;
        switch (sent)
        {
            case ExecutorEvent.Launch { Task: var task }:
                _unacknowledgedTasks.Add(task);
                StartTask(task);
                Report(task, TaskState.Running);
                break;
            case ExecutorEvent.Kill kill when Tasks.Keys.FirstOrDefault(launch => launch.Task == kill.TaskId) is { } victim:
                KillLater(victim);
                break;
            case ExecutorEvent.Acknowledged acknowledged:
                _unacknowledgedTasks.RemoveAll(task => task.TaskId == acknowledged.TaskId);
                _unacknowledgedUpdates.RemoveAll(update => update.Uuid == acknowledged.Uuid);
                ExitLaterIfIdle();
                break;
            case ExecutorEvent.Subscribed:
                ExitLaterIfIdle();
                break;
            case ExecutorEvent.Shutdown when !Cluster.Chance(DeafPercent):
                Tasks.Keys.ToList().ForEach(KillLater);
                Cluster.World.After(Cluster.World.Between(10, 4_000), () => End(Success));
                break;
        }
    }

    public void Close() => _agent = null;

    private void Subscribe(SimulatedAgentWork agent)
    {
        if (Exit is not null)
            return;
        _agent = agent;
        agent.Subscribe(this, [.. _unacknowledgedTasks], [.. _unacknowledgedUpdates]);
    }

    private void KillLater(LaunchModel launch) =>
        Cluster.World.After(Cluster.World.Between(10, 3_000), () => EndTask(launch, TaskState.Killed));

    private void EndTask(LaunchModel launch, TaskState state)
    {
        if (!Tasks.TryGetValue(launch, out var task))
            return;
        StopTask(launch);
        Report(task, state);
    }

    private void Report(TaskInfo task, TaskState state)
    {
        var status = new TaskStatus { TaskId = task.TaskId, State = state, Timestamp = Cluster.Now };
        var update = new StatusUpdate { FrameworkId = Run.Framework, Status = status, Uuid = Cluster.World.Draw() };
        _unacknowledgedUpdates.Add(update);
        _agent?.Receive(Run, update);
    }

    private void ExitLaterIfIdle()
    {
        if (Tasks.Count > 0)
            return;
        Cluster.World.After(Cluster.World.Between(10, 5_000), () =>
        {
            if (Tasks.Count == 0 && _unacknowledgedUpdates.Count == 0)
                End(Success);
        });
    }
}
