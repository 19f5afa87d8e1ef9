using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// Tasks that may take only so long (mesos.TaskInfo.max_completion_time; Mesos 1.6 <c>src/launcher/executor.cpp</c>). The agent sees to it for command tasks and groups of them; other executors do for theirs, as in Mesos.
/// </summary>
internal sealed partial class AgentMachine
{
    /// <summary>It runs since this moment, if that was not known.</summary>
    private void BeginCompletion(AgentExecutor executor, AgentTask task, DateTimeOffset since)
    {
        if (executor.IsOwn && task.CompleteBy is null && task.Info.MaxCompletionTime is { } most)
        {
            task.CompleteBy = since + most;
            _deadlines.Enqueue(executor.Container, since + most);
        }
    }

    /// <summary>Ends what took too long, at once and by force.</summary>
    private void EndLate(AgentExecutor executor, DateTimeOffset now, AgentEffects effects)
    {
        foreach (var task in executor.Launched.Values.Where(task => !task.KillWanted && task.CompleteBy <= now).ToArray())
        {
            (task.IsLate, task.KillPolicy) = (true, new KillPolicy { GracePeriod = TimeSpan.Zero });
            Kill(executor, task, now, effects);
        }
    }
}
