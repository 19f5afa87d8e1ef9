using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>When each container needs attention. Entries are never withdrawn, so the caller checks that a deadline still holds.</summary>
internal sealed class ExecutorDeadlines
{
    private readonly PriorityQueue<ContainerId, DateTimeOffset> _deadlines = new();

    public DateTimeOffset? Next => _deadlines.TryPeek(out _, out var due) ? due : null;

    public void Set(AgentExecutor executor, DateTimeOffset until)
    {
        executor.Deadline = until;
        _deadlines.Enqueue(executor.Container, until);
    }

    /// <summary>Starts a task's max_completion_time once. As in Mesos 1.6, custom executors enforce it themselves.</summary>
    public void BeginCompletion(AgentExecutor executor, AgentTask task, DateTimeOffset since)
    {
        if (executor.IsOwn && task.CompleteBy is null && task.Info.MaxCompletionTime is { } most)
        {
            task.CompleteBy = since + most;
            _deadlines.Enqueue(executor.Container, since + most);
        }
    }

    public bool TryTakeDue(DateTimeOffset now, out ContainerId container) =>
        _deadlines.TryPeek(out container, out var due) && due <= now && _deadlines.TryDequeue(out _, out _);
}
