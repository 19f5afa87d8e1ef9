using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;
using MesosOrleans.Values;

namespace MesosOrleans.MesosAgents;

/// <summary>
/// What a Mesos agent holds, as far as its messages and the commands to it tell. It translates both, and registers in the agent's place.
/// <para>The protocol confirms nothing and has no epochs. So a launch that may have been lost stays staging until the agent reports it
/// or <see cref="LaunchTimeout"/> passes, and every task that is given up is also killed.</para>
/// </summary>
internal sealed class MesosAgentMirror
{
    public static readonly TimeSpan LaunchTimeout = TimeSpan.FromMinutes(5);

    private const int MaxEnds = 256;

    private readonly Dictionary<(FrameworkId Framework, TaskId Task), Entry> _tasks = [];
    private readonly Dictionary<(FrameworkId Framework, ExecutorId Executor), ExecutorInfo> _executors = [];
    private readonly Dictionary<FrameworkId, FrameworkInfo> _frameworks = [];
    private readonly Queue<AgentCommand.Acknowledge> _ends = new();
    private readonly Func<Guid> _newUuid;
    private Resources? _total;

    /// <summary>Restores a <see cref="Snapshot"/>.</summary>
    public MesosAgentMirror(AgentRegistration snapshot, Func<Guid> newUuid)
    {
        (Info, _newUuid) = (snapshot.Info, newUuid);
        Add(snapshot);
        foreach (var update in snapshot.Pending)
        {
            _tasks[(update.FrameworkId, update.Status.TaskId)].Pending = update;
        }
    }

    public SlaveInfo Info { get; private set; }

    public SlaveId Id => Info.Id!.Value;

    public MesosAgentVersion Version => MesosAgentVersion.Parse(Info.MesosVersion);

    public bool HasExecutors => _executors.Count > 0;

    /// <summary>For the agent. The caller sends and clears them.</summary>
    public List<(string Name, byte[] Body)> Messages { get; } = [];

    /// <summary>For the agent's grain. The caller sends and clears them.</summary>
    public List<AgentFact> Facts { get; } = [];

    private IEnumerable<FrameworkId> Users => _tasks.Keys.Select(key => key.Framework).Union(_executors.Keys.Select(key => key.Framework));

    public AgentRegistration Snapshot() => new()
    {
        Info = Info,
        Total = _total,
        Tasks = [.. _tasks.Values.Select(entry => entry.Task)],
        Pending = [.. _tasks.Values.Select(entry => entry.Pending).OfType<StatusUpdate>()],
        Executors = [.. _executors.Values],
        Frameworks = [.. Users.Where(_frameworks.ContainsKey).Select(id => _frameworks[id])],
    };

    /// <summary>Takes the agent's own list. It may have crossed launches and acknowledgements if the link has not broken.</summary>
    public void Reconcile(AgentRegistration shown, bool isSameLink, IReadOnlyDictionary<FrameworkId, string> roles, DateTimeOffset now)
    {
        var (tasks, executors) = (_tasks.ToDictionary(), _executors.ToDictionary());
        var ended = _ends.Select(end => (end.FrameworkId, end.TaskId)).ToHashSet();
        _tasks.Clear();
        _executors.Clear();
        Add(shown with
        {
            Tasks = [.. from task in shown.Tasks
                        let key = (task.FrameworkId, task.TaskId)
                        where !task.State.IsTerminal() || !ended.Contains(key)
                        let known = tasks.GetValueOrDefault(key)?.Task
                        select BeforeEnd(task with
                        {
                            Role = task.Role ?? known?.Role ?? RoleOf(task.FrameworkId),
                            Labels = known?.Labels ?? task.Labels,
                            ExecutorId = task.ExecutorId ?? known?.ExecutorId,
                        })],
            Executors = [.. shown.Executors.Select(it => it with
            {
                Role = it.Role ?? executors.GetValueOrDefault(KeyOf(it))?.Role ?? RoleOf(it.FrameworkId!.Value),
            })],
        });
        foreach (var (key, entry) in tasks.Where(pair => pair.Value.Task.State.IsTerminal() || !_tasks.ContainsKey(pair.Key)))
        {
            if (entry.Task.State.IsTerminal())
            {
                _tasks[key] = entry;
            }
            else if (isSameLink && entry.Task.State == TaskState.Staging)
            {
                (_tasks[key], entry.Deadline) = (entry, entry.Deadline ?? now + LaunchTimeout);
                if (entry.Task.ExecutorId is { } id && executors.TryGetValue((key.Framework, id), out var executor))
                {
                    _executors.TryAdd(KeyOf(executor), executor);
                }
            }
            else
            {
                Send(TaskMessages.KillTask, new(key.Framework, key.Task));
            }
        }

        string? RoleOf(FrameworkId id) => shown.Frameworks.FirstOrDefault(it => it.Id == id)?.AllRoles()[0] ?? roles.GetValueOrDefault(id);
    }

    /// <summary>A session goes on without the agent's list, so the last launches may never have arrived.</summary>
    public void DoubtLaunches(DateTimeOffset now)
    {
        foreach (var entry in _tasks.Values.Where(entry => entry.Task.State == TaskState.Staging))
        {
            entry.Deadline ??= now + LaunchTimeout;
        }
    }

    public void Expire(DateTimeOffset now)
    {
        foreach (var (key, _) in _tasks.Where(pair => pair.Value.Deadline <= now))
        {
            Send(TaskMessages.KillTask, new(key.Framework, key.Task));
            Lose(key.Framework, key.Task, ("The launch did not reach the agent", TaskStatusReason.SlaveDisconnected), now);
        }
    }

    /// <summary>Routes executors' messages through the master. It also makes the agent repeat its unacknowledged updates at once.</summary>
    public void RedirectFrameworks(string masterPid)
    {
        foreach (var framework in Users)
        {
            Send(SlaveMessages.UpdateFramework, new(framework, masterPid));
        }
    }

    public void Report(AgentFact fact)
    {
        switch (fact)
        {
            case AgentFact.Updated { Update: var update } when _ends.FirstOrDefault(end => end.Uuid == update.Uuid) is { } end:
                // A new task may have the ID by now.
                Acknowledge(end);
                return;
            case AgentFact.Updated { Update: var update }
                when _tasks.TryGetValue((update.FrameworkId, update.Status.TaskId), out var entry) && !entry.Task.State.IsTerminal():
                if (entry.IsDraining && update.Status.State is TaskState.Killing or TaskState.Killed)
                {
                    update = update with { Status = update.Status with { Reason = TaskStatusReason.SlaveDraining } };
                }

                (entry.Task, entry.Pending, entry.Deadline) = (entry.Task.After(update.Status), update, null);
                fact = new AgentFact.Updated(update);
                break;
            case AgentFact.ExecutorExited exited:
                _executors.Remove((exited.FrameworkId, exited.ExecutorId));
                break;
        }

        Facts.Add(fact);
    }

    /// <summary>Operations never come, because <see cref="Snapshot"/> does not offer to apply them.</summary>
    public void Apply(AgentCommand command, string masterPid, DateTimeOffset now)
    {
        switch (command)
        {
            case AgentCommand.Launch launch:
                Launch(launch, masterPid, now);
                break;
            case AgentCommand.Kill kill when _tasks.TryGetValue((kill.FrameworkId, kill.TaskId), out var entry):
                entry.IsDraining |= kill.Drain is not null;
                var limit = kill.Drain?.MaxGracePeriod;
                var policy = limit < entry.Task.KillPolicy?.GracePeriod ? new KillPolicy { GracePeriod = limit }
                    : kill.Policy?.Reason is null ? kill.Policy : null;
                Send(TaskMessages.KillTask, new(kill.FrameworkId, kill.TaskId) { KillPolicy = policy });
                break;
            case AgentCommand.Acknowledge heard:
                Acknowledge(heard);
                break;
            case AgentCommand.Message message:
                Send(TaskMessages.FrameworkToExecutor, new(Id, message.FrameworkId, message.ExecutorId, message.Data));
                break;
            case AgentCommand.ShutdownExecutor(var framework, var executor) when Version.ShutsDownExecutors:
                Send(SlaveMessages.ShutdownExecutor, new(executor, framework));
                break;
            case AgentCommand.ShutdownExecutor(var framework, var executor):
                foreach (var (key, _) in _tasks.Where(pair => pair.Key.Framework == framework && pair.Value.Task.ExecutorId == executor))
                {
                    Send(TaskMessages.KillTask, new(framework, key.Task));
                }

                break;
            case AgentCommand.ShutdownFramework(var framework):
                _tasks.Keys.Where(key => key.Framework == framework).ToList().ForEach(key => _tasks.Remove(key));
                _executors.Keys.Where(key => key.Framework == framework).ToList().ForEach(key => _executors.Remove(key));
                _frameworks.Remove(framework);
                Send(SlaveMessages.ShutdownFramework, new(framework));
                break;
        }
    }

    private static (FrameworkId, ExecutorId) KeyOf(ExecutorInfo executor) => (executor.FrameworkId!.Value, executor.ExecutorId);

    /// <summary>
    /// An agent lists a task as ended while its updates still wait. The framework must hear those in order, but the resources may
    /// already be another task's.
    /// </summary>
    private static TaskSummary BeforeEnd(TaskSummary task)
    {
        var earlier = task.Statuses.RemoveAll(status => status.State.IsTerminal());
        return !task.State.IsTerminal() ? task
            : task with { State = earlier.LastOrDefault()?.State ?? TaskState.Staging, Statuses = earlier, Resources = Resources.Empty };
    }

    private void Add(AgentRegistration held)
    {
        (Info, _total) = (held.Info, held.Total);
        foreach (var task in held.Tasks) _tasks[(task.FrameworkId, task.TaskId)] = new(task);
        foreach (var executor in held.Executors) _executors[KeyOf(executor)] = executor;
        foreach (var framework in held.Frameworks) _frameworks[framework.Id!.Value] = framework;
    }

    private void Launch(AgentCommand.Launch launch, string masterPid, DateTimeOffset now)
    {
        var (framework, executor) = (launch.Framework.Id!.Value, launch.Task.Executor);
        List<TaskInfo> tasks = [launch.Task, .. launch.Others];
        _frameworks[framework] = launch.Framework;
        tasks.ForEach(task => _tasks[(framework, task.TaskId)] = new(TaskSummary.Of(framework, task)));
        if (tasks.Select(Version.Validate).OfType<string>().FirstOrDefault() is { } problem)
        {
            tasks.ForEach(task => Lose(framework, task.TaskId, (problem, TaskStatusReason.TaskInvalid), now));
            Facts.AddRange(launch.StartsExecutor ? [new AgentFact.ExecutorExited(framework, executor!.ExecutorId, -1)] : []);
        }
        else if (executor is not null && !launch.StartsExecutor && !_executors.ContainsKey(KeyOf(executor)))
        {
            // The agent would start the executor again, and nobody would count its resources.
            var why = ($"Executor {executor.ExecutorId} exited before it received the task", TaskStatusReason.ExecutorTerminated);
            tasks.ForEach(task => Lose(framework, task.TaskId, why, now));
        }
        else
        {
            _ = executor is not null && _executors.TryAdd(KeyOf(executor), executor);
            Messages.Add(LaunchEncoder.Encode(launch, Version, masterPid));
        }
    }

    private void Acknowledge(AgentCommand.Acknowledge heard)
    {
        Send(TaskMessages.StatusUpdateAcknowledgement, new(Id, heard.FrameworkId, heard.TaskId, heard.Uuid));
        if (!_tasks.TryGetValue((heard.FrameworkId, heard.TaskId), out var entry) || entry.Pending?.Uuid != heard.Uuid)
        {
            return;
        }

        entry.Pending = null;
        if (entry.Task.State.IsTerminal())
        {
            _tasks.Remove((heard.FrameworkId, heard.TaskId));
            _ends.Enqueue(heard);
            if (_ends.Count > MaxEnds) _ends.Dequeue();
        }
    }

    private void Lose(FrameworkId framework, TaskId task, (string, TaskStatusReason) why, DateTimeOffset now)
    {
        // Schedulers acknowledge only what an agent has reported.
        var lost = LostTask.Told(framework, Id, task, why, _newUuid(), now.ToUnixTimeMilliseconds() / 1000.0);
        Report(new AgentFact.Updated(lost with { Status = lost.Status with { Source = TaskStatusSource.Slave } }));
    }

    private void Send<T>(MessageType<T> type, T message) => Messages.Add((type.Name, type.Write(message)));

    private sealed class Entry(TaskSummary task)
    {
        public TaskSummary Task { get; set; } = task;

        /// <summary>A Mesos agent has one update of a task under way at a time.</summary>
        public StatusUpdate? Pending { get; set; }

        public DateTimeOffset? Deadline { get; set; }

        public bool IsDraining { get; set; }
    }
}
