using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>A framework's bounded history. It keeps the UUID of each terminal update, because a later task may reuse the ID.</summary>
internal sealed class CompletedTasks(EndLog log, Func<int> limit, Func<bool> isShared)
{
    private readonly Dictionary<TaskId, TaskSummary> _tasks = [];
    private readonly Dictionary<TaskId, Guid> _ends = [];
    private readonly HashSet<(TaskId Task, Guid End)> _knownEnds = [];
    private readonly SharedHistory<(TaskId Task, Guid End)> _endOrder = new();

    public IEnumerable<TaskSummary> InOrder =>
        _endOrder.InOrder.Where(IsNewestEnd).Select(end => Find(end.Task)).OfType<TaskSummary>();

    public TaskSummary? Find(TaskId task) => _tasks.GetValueOrDefault(task);

    public bool HasEnd(TaskId task) => _ends.ContainsKey(task);

    /// <summary>The newest terminal update under this ID. It is empty for an end that is known only from an agent's history.</summary>
    public Guid? EndOf(TaskId task) => _ends.TryGetValue(task, out var end) ? end : null;

    /// <summary>Records an ended task whose terminal update has yet to be entered.</summary>
    public void Note(TaskSummary task)
    {
        if (_tasks.TryAdd(task.TaskId, task)) log.Add(task);
    }

    /// <summary>Keeps only the tasks that are known from agents' histories.</summary>
    public void ForgetUpdates()
    {
        var history = InOrder.Where(task => EndOf(task.TaskId) == Guid.Empty).ToList();
        _tasks.Clear();
        _ends.Clear();
        _knownEnds.Clear();
        _endOrder.Clear();
        history.ForEach(task => Complete(task, Guid.Empty));
    }

    public void Complete(TaskSummary task, Guid end)
    {
        _tasks[task.TaskId] = task;
        log.Add(task);
        Remember(task.TaskId, end);
    }

    /// <summary>The end of a task that had the ID before, which its slave has not yet heard to be acknowledged.</summary>
    public bool IsFormerEnd(StatusUpdate update) => _knownEnds.Contains((update.Status.TaskId, update.Uuid));

    public bool Knows(FormerEnd end) => _knownEnds.Contains((end.TaskId, end.Uuid));

    public void Remember(TaskId task, Guid end, bool isNewest = true)
    {
        if (isNewest)
        {
            _ends[task] = end;
        }

        if (_knownEnds.Add((task, end)))
        {
            _endOrder.Add((task, end), Find(task));
        }

        while (_endOrder.Count > limit())
        {
            var oldest = isShared() ? _endOrder.RemoveOfLargestTeam() : _endOrder.RemoveOldest();
            _knownEnds.Remove(oldest);
            if (IsNewestEnd(oldest))
            {
                _tasks.Remove(oldest.Task);
                _ends.Remove(oldest.Task);
            }
        }
    }

    private bool IsNewestEnd((TaskId Task, Guid End) end) => _ends.TryGetValue(end.Task, out var newest) && newest == end.End;
}
