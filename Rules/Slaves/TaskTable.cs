using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;

namespace MesosOrleans.Slaves;

/// <summary>A task on a slave, with the updates that its framework has not acknowledged.</summary>
/// <param name="task">As it stands.</param>
/// <param name="formerEnd">Names the last update of the task that had the ID before, if there was one; the agent may repeat it still.</param>
public sealed class TaskEntry(TaskSummary task, Guid? formerEnd = null)
{
    private readonly List<StatusUpdate> _pending = [];

    public TaskSummary Task { get; private set; } = task;

    public IReadOnlyList<StatusUpdate> Pending => _pending;

    /// <summary>True once its framework asked to end it; asked again if the agent comes back with it.</summary>
    public bool KillAsked { get; private set; }

    /// <summary>How, if its framework said so.</summary>
    public KillPolicy? KillPolicy { get; private set; }

    /// <summary>Its framework asks to end it; the newest policy counts.</summary>
    public void AskKill(KillPolicy? policy) => (KillAsked, KillPolicy) = (true, policy ?? KillPolicy);

    internal Allocation.SlaveDrain? EvictedBy { get; set; }

    internal InspectedTask Inspect() => new()
    {
        Framework = Task.FrameworkId,
        Id = Task.TaskId,
        Executor = Task.ExecutorId,
        IsHealthy = Task.State == TaskState.Running && (Task.Statuses.LastOrDefault()?.Healthy ?? Task.HealthCheck is null),
        IsEnding = KillAsked || EvictedBy is not null || Task.State == TaskState.Killing,
        Labels = [.. Task.Labels.Where(DisruptionLabels.IsOne)],
    };

    /// <summary>Ended, and its framework knows.</summary>
    public bool IsDone => Task.State.IsTerminal() && _pending.Count == 0;

    /// <summary>Enters an update; false if it is here already, or another task's.</summary>
    public bool Enter(StatusUpdate update)
    {
        if (update.Uuid == formerEnd)
        {
            return false;
        }

        foreach (var known in _pending)
        {
            if (known.Uuid == update.Uuid)
            {
                return false;
            }
        }

        _pending.Add(update);
        if (!Task.State.IsTerminal())
        {
            Task = Task.After(update.Status);
        }

        return true;
    }

    /// <summary>An update that the agent showed with the task, whose state contains it.</summary>
    public void Restore(StatusUpdate update) => _pending.Add(update);

    /// <summary>The framework has an update, and so those before it.</summary>
    public void Acknowledge(Guid uuid)
    {
        for (var i = 0; i < _pending.Count; i++)
        {
            if (_pending[i].Uuid == uuid)
            {
                _pending.RemoveRange(0, i + 1);
                return;
            }
        }
    }
}

/// <summary>The tasks of one slave, by framework: unfinished ones, and ended ones whose end is not acknowledged.</summary>
public sealed class TaskTable
{
    private readonly Dictionary<FrameworkId, Dictionary<TaskId, TaskEntry>> _frameworks = [];

    public bool IsEmpty => _frameworks.Count == 0;

    public bool TryGet(FrameworkId framework, TaskId task, [NotNullWhen(true)] out TaskEntry? entry)
    {
        entry = null;
        return _frameworks.TryGetValue(framework, out var tasks) && tasks.TryGetValue(task, out entry);
    }

    public TaskEntry Add(TaskSummary task, Guid? formerEnd = null)
    {
        if (!_frameworks.TryGetValue(task.FrameworkId, out var tasks))
        {
            _frameworks.Add(task.FrameworkId, tasks = []);
        }

        var entry = new TaskEntry(task, formerEnd);
        tasks[task.TaskId] = entry;
        return entry;
    }

    public void Remove(FrameworkId framework, TaskId task)
    {
        if (_frameworks.TryGetValue(framework, out var tasks) && tasks.Remove(task) && tasks.Count == 0)
        {
            _frameworks.Remove(framework);
        }
    }

    /// <summary>Forgets a framework; answers what it had.</summary>
    public ImmutableArray<TaskEntry> Remove(FrameworkId framework) =>
        _frameworks.Remove(framework, out var tasks) ? [.. tasks.Values] : [];

    public ImmutableArray<TaskEntry> Of(FrameworkId framework) => _frameworks.TryGetValue(framework, out var tasks) ? [.. tasks.Values] : [];

    public ImmutableArray<FrameworkId> Frameworks() => [.. _frameworks.Keys];

    public ImmutableArray<TaskSummary> All() => [.. _frameworks.Values.SelectMany(tasks => tasks.Values).Select(entry => entry.Task)];

    public void Clear() => _frameworks.Clear();
}
