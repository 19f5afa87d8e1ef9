using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Executors;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.CommandExecutor;

/// <summary>
/// The executor of task groups (Mesos 1.1 <c>src/launcher/default_executor.cpp</c>): it runs the commands of their tasks, each in a directory and with output files of its own. If one of a group fails or is killed, the others
/// are killed. It ends a moment after its last task.
/// </summary>
internal sealed class GroupExecutor(MesosExecutor executor)
{
    /// <summary>As in Mesos: another group may be on its way.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    private const string OtherEnded = "A task of its group has failed or was killed";

    private readonly Lock _gate = new();
    private readonly Dictionary<TaskId, (TaskInfo Info, Command Command)> _running = [];
    private readonly HashSet<TaskId> _brokenGroups = [];
    private readonly List<Task> _told = [];

    /// <summary>Ends when the ends of all tasks are told, or there is nobody to tell.</summary>
    public async Task Run()
    {
        using var over = new CancellationTokenSource();
        try
        {
            await foreach (var happening in executor.Events(over.Token))
            {
                if (happening is ExecutorEvent.Launch { Task: var task }) _told.Add(Run(task, over));
                else if (happening is ExecutorEvent.Kill kill) Kill(running => running.TaskId == kill.TaskId, kill.Policy);
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // Nothing is left to run.
        }

        Kill(_ => true, null);
        await Task.WhenAll(_told);
    }

    private async Task Run(TaskInfo task, CancellationTokenSource over)
    {
        try
        {
            using var logs = StartLogs(task, out var failure);
            var (command, reason) = failure is null ? Start(task) : (null, failure);
            if (command is null)
            {
                await Tell(task, reason is OtherEnded ? TaskState.Killed : TaskState.Failed, reason);
                return;
            }

            var running = Tell(task, TaskState.Running, null);
            var outcome = TaskOutcome.Of(await command.Ended, command.IsKilled);
            logs?.Dispose();
            await running;
            await Tell(task, outcome.State, outcome.Message);
        }
        catch (OperationCanceledException)
        {
            // No agent is left that could be told.
        }
        finally
        {
            await EndIfIdle(task, over);
        }
    }

    private static LogFifos? StartLogs(TaskInfo task, out string? failure)
    {
        failure = null;
        try
        {
            return LogFifos.Start(Directory.CreateDirectory(GroupPlace.Of(task.TaskId)).FullName);
        }
        catch (IOException e)
        {
            failure = e.Message;
            return null;
        }
    }

    private (Command? Command, string? Reason) Start(TaskInfo task)
    {
        lock (_gate)
        {
            if (task.Group is { } group && _brokenGroups.Contains(group)) return (null, OtherEnded);
            var command = Command.Start(GroupCommand.Words(task), GroupCommand.Variables(task), out var reason);
            if (command is not null) _running.Add(task.TaskId, (task, command));
            return (command, reason);
        }
    }

    private Task Tell(TaskInfo task, TaskState state, string? message)
    {
        if (state is TaskState.Failed or TaskState.Killed && task.Group is { } group)
        {
            lock (_gate) _brokenGroups.Add(group);
            Kill(other => other.Group == group && other.TaskId != task.TaskId, null);
        }

        return executor.Update(task.TaskId, state, message, cancel: CancellationToken.None);
    }

    private void Kill(Func<TaskInfo, bool> which, KillPolicy? policy)
    {
        lock (_gate)
        {
            foreach (var (task, command) in _running.Values.Where(running => which(running.Info))) _ = command.Kill(TaskCommand.Grace(policy, task.KillPolicy));
        }
    }

    private async Task EndIfIdle(TaskInfo ended, CancellationTokenSource over)
    {
        lock (_gate) _running.Remove(ended.TaskId);
        await Task.Delay(Linger);
        bool isIdle;
        lock (_gate) isIdle = _running.Count == 0;
        if (isIdle) await over.CancelAsync();
    }
}
