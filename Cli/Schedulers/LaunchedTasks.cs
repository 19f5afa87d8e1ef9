using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.Schedulers;

/// <summary>
/// Tracks the unfinished tasks of an HTTP scheduler. It filters repeated updates, collects acknowledgements, and knows what to ask and to
/// repeat after a new subscription. It is not thread-safe.
/// </summary>
internal sealed class LaunchedTasks
{
    /// <summary>A reconciled end lacks the exit code, so it waits this many heartbeats for the agent to repeat its own update.</summary>
    public const int HeartbeatsBeforeReconciledEnd = 6;

    private readonly Dictionary<TaskId, Entry> _tasks = [];
    private readonly Dictionary<TaskId, AcknowledgeMessage> _acknowledgements = [];

    public void Launch(TaskId task, SlaveId slave) => _tasks.Add(task, new Entry(slave));

    /// <returns>The call to send, or null if the task has ended.</returns>
    public SchedulerCallMessage? Kill(TaskId task) => _tasks.TryGetValue(task, out var entry)
        ? entry.Kill = new() { Type = SchedulerCallType.Kill, Kill = new(task) { SlaveId = entry.Slave } }
        : null;

    /// <returns>The status to report, or null if it is nothing new.</returns>
    public TaskStatus? Receive(TaskStatusMessage update)
    {
        var entry = _tasks.GetValueOrDefault(update.TaskId);
        var isNew = entry is not null && (update.Uuid is not { } id || entry.Seen.Add(id));
        if (update is { Uuid: { } uuid, SlaveId: { } slave } && (isNew || !_acknowledgements.ContainsKey(update.TaskId)))
        {
            // An acknowledgement covers the task's earlier updates.
            _acknowledgements[update.TaskId] = new(slave, update.TaskId, [.. uuid.ToByteArray(bigEndian: true)]);
        }

        if (!isNew)
        {
            return null;
        }

        var status = new TaskStatus
        {
            TaskId = update.TaskId,
            // The commands use the states of Mesos 0.19, in which a refused task is lost.
            State = update.State is ToldState.Error ? TaskState.Lost : (TaskState)update.State,
            Message = update.Message,
            Reason = update.Reason,
            SlaveId = update.SlaveId,
            Timestamp = update.Timestamp ?? 0,
        };
        if (update is { Reason: TaskStatusReason.Reconciliation, Uuid: null } && status.State != TaskState.Lost)
        {
            entry!.ReconciledEnd ??= status.State.IsTerminal() ? status : null;
            return null;
        }

        if (status.State.IsTerminal())
        {
            _tasks.Remove(status.TaskId);
        }

        return status;
    }

    /// <returns>The reconciled ends that no update has followed.</returns>
    public List<TaskStatus> Heartbeat()
    {
        var ends = new List<TaskStatus>();
        foreach (var (task, entry) in _tasks)
        {
            if (entry.ReconciledEnd is { } end && ++entry.HeartbeatsWaited >= HeartbeatsBeforeReconciledEnd)
            {
                ends.Add(end);
                _tasks.Remove(task);
            }
        }

        return ends;
    }

    public List<SchedulerCallMessage> TakeAcknowledgements()
    {
        var calls = _acknowledgements.Values
            .Select(one => new SchedulerCallMessage { Type = SchedulerCallType.Acknowledge, Acknowledge = one }).ToList();
        _acknowledgements.Clear();
        return calls;
    }

    /// <summary>A launch, a kill or an update of the masters may have been lost with the previous stream.</summary>
    public List<SchedulerCallMessage> CallsAfterSubscription() =>
    [
        .. _tasks.Select(task => new AskedTaskMessage(task.Key) { SlaveId = task.Value.Slave }).Chunk(CallRounds.MaxIdsPerCall)
            .Select(tasks => new SchedulerCallMessage { Type = SchedulerCallType.Reconcile, Reconcile = new() { Tasks = [.. tasks] } }),
        .. _tasks.Values.Select(entry => entry.Kill).OfType<SchedulerCallMessage>(),
    ];

    private sealed class Entry(SlaveId slave)
    {
        public SlaveId Slave => slave;

        public HashSet<Guid> Seen { get; } = [];

        public SchedulerCallMessage? Kill { get; set; }

        public TaskStatus? ReconciledEnd { get; set; }

        public int HeartbeatsWaited { get; set; }
    }
}
