using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.Protocol;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Stands in for <see cref="CheckpointStore"/> and its reader. A group of changes is written whole or not at all.</summary>
internal sealed class SimulatedCheckpoints
{
    private readonly OrderedDictionary<FrameworkId, StoredFramework> _frameworks = [];
    private SlaveInfo? _slave;
    private string? _bootId;

    public IEnumerable<FrameworkId> Frameworks => _frameworks.Keys;

    private List<StoredFramework> Ending => [.. _frameworks.Values.Where(framework => framework.IsEnding)];

    public void Write(SlaveInfo slave, string bootId, List<CheckpointChange> changes)
    {
        _slave = slave;
        _bootId = bootId;
        changes.ForEach(Write);
    }

    public RecoveredState Read() => new()
    {
        BootId = _bootId,
        Slave = _slave,
        Frameworks = [.. _frameworks.Values.Where(framework => !framework.IsEnding).Select(framework => framework.Read())],
        Leftovers = [.. Ending.SelectMany(framework => framework.Read().Executors).Select(run => new LeftoverRun(run.Container, ""))],
    };

    public void RemoveLeftovers(IEnumerable<LeftoverRun> runs)
    {
        Ending.ForEach(framework => _frameworks.Remove(framework.Info.Id!.Value));
        var containers = runs.Select(run => run.Container).ToHashSet();
        foreach (var framework in _frameworks.Values)
        {
            foreach (var executor in framework.Read().Executors.Where(executor => containers.Contains(executor.Container)))
            {
                framework.Runs.Remove(executor.Info.ExecutorId);
            }
        }
    }

    public void RemoveFrameworks() => _frameworks.Clear();

    public void ForgetSlave()
    {
        _slave = null;
        RemoveFrameworks();
    }

    private void Write(CheckpointChange change)
    {
        switch (change)
        {
            case CheckpointChange.Framework { Info: var info }:
                _frameworks.TryAdd(info.Id!.Value, new StoredFramework { Info = info });
                _frameworks[info.Id.Value].Info = info;
                _frameworks[info.Id.Value].IsEnding = false;
                break;
            case CheckpointChange.Executor executor:
                _frameworks[executor.Run.Framework].Runs[executor.Run.Executor] = new StoredRun(executor);
                break;
            case CheckpointChange.Task task:
                RunOf(task.Run).Tasks.Add(task.Info.TaskId, new StoredTask(task.Info, []));
                break;
            case CheckpointChange.Update update:
                Append(update.Run, update.Status.Status.TaskId, new UpdateRecord(update.Status, null));
                break;
            case CheckpointChange.Acknowledged acknowledged:
                Append(acknowledged.Run, acknowledged.TaskId, new UpdateRecord(null, acknowledged.Uuid));
                break;
            case CheckpointChange.TaskDone done:
                RunOf(done.Run).Tasks.Remove(done.TaskId);
                break;
            case CheckpointChange.ExecutorDone done:
                _frameworks[done.Run.Framework].Runs.Remove(done.Run.Executor);
                break;
            case CheckpointChange.FrameworkEnding ending:
                _frameworks[ending.FrameworkId].IsEnding = true;
                break;
            case CheckpointChange.FrameworkDone done:
                _frameworks.Remove(done.FrameworkId);
                break;
        }
    }

    private StoredRun RunOf(RunKey run) => _frameworks[run.Framework].Runs[run.Executor];

    /// <summary>The reader skips the records of a task whose own record is missing.</summary>
    private void Append(RunKey run, TaskId task, UpdateRecord record) => RunOf(run).Tasks.GetValueOrDefault(task)?.Records.Add(record);

    private sealed record StoredTask(TaskInfo Info, List<UpdateRecord> Records);

    private sealed class StoredRun(CheckpointChange.Executor executor)
    {
        public OrderedDictionary<TaskId, StoredTask> Tasks { get; } = [];

        public RecoveredExecutor Read()
        {
            var tasks = Tasks.Values.Select(task => RecoveredTask.Replay(task.Info, task.Records));
            return new RecoveredExecutor(executor.Info, executor.IsCommand, executor.Run.Container, RunDirectory: "", [.. tasks]);
        }
    }

    private sealed class StoredFramework
    {
        public required FrameworkInfo Info { get; set; }

        public bool IsEnding { get; set; }

        public OrderedDictionary<ExecutorId, StoredRun> Runs { get; } = [];

        public RecoveredFramework Read() => new(Info, [.. Runs.Values.Select(run => run.Read())]);
    }
}
