using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Executors;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.CommandExecutor;

/// <summary>The tasks of one group. It starts and stops them as <see cref="PodOrder"/> says, and reports their states.</summary>
internal sealed class TaskGroup(MesosExecutor executor, Func<TaskInfo, IGroupProcess> processOf)
{
    private const string OtherEnded = "A task of its group has failed or was killed";

    private readonly Lock _gate = new();
    private readonly List<Member> _members = [];
    private bool _isBroken;

    /// <summary>The message for the tasks that end because of another.</summary>
    private string _why = OtherEnded;

    /// <summary>The tasks of a group arrive one by one, and none starts before the last is here.</summary>
    public bool IsComplete => _members.Count > 0 && _members.Count >= GroupTasks.SizeOf(_members[0].Info);

    /// <summary>Returns when the task's end is reported.</summary>
    public Task Add(TaskInfo task)
    {
        lock (_gate)
        {
            var member = new Member(task);
            _members.Add(member);
            if (IsComplete) Advance();
            return member.Reported.Task;
        }
    }

    /// <summary>A pod stops as a whole and in its order. In any other group, the rest is stopped when this task has ended.</summary>
    public void Kill(Func<TaskInfo, bool> which, KillPolicy? policy)
    {
        lock (_gate)
        {
            foreach (var member in _members.Where(one => one.Phase != MemberPhase.Ended && which(one.Info)))
            {
                (member.IsKilled, member.Policy) = (true, policy);
                var isInPod = PodLabels.RoleOf(member.Info) is not null;
                _isBroken |= isInPod || member.Phase == MemberPhase.Waiting;
                if (member.Phase == MemberPhase.Stopping || (member.Phase == MemberPhase.Running && !isInPod)) Stop(member);
            }

            Advance();
        }
    }

    private void Advance()
    {
        foreach (var index in PodOrder.ToStart(Snapshot(), _isBroken))
        {
            // A task that fails to start breaks the group at once.
            if (_members[index] is not { Phase: MemberPhase.Waiting } member) continue;
            member.Phase = MemberPhase.Running;
            _ = Run(member);
        }

        // Ending a task that waits can make the sidecars due.
        while (PodOrder.ToStop(Snapshot(), _isBroken).Take(1).ToArray() is [var index]) Stop(_members[index]);
    }

    private PodMember[] Snapshot() => [.. _members.Select(one => new PodMember(PodLabels.RoleOf(one.Info) ?? PodRole.Main, one.Phase))];

    private void Stop(Member member)
    {
        if (member.Phase == MemberPhase.Waiting)
        {
            member.Phase = MemberPhase.Ended;
            _ = Report(member, new(TaskState.Killed, member.IsKilled ? "Killed before it was started" : _why));
            return;
        }

        member.Phase = MemberPhase.Stopping;
        _ = member.Process?.Kill(TaskCommand.Grace(member.Policy, member.Info.KillPolicy));
    }

    private async Task Run(Member member)
    {
        var (task, isolation) = (member.Info, GroupTasks.IsolationOf(member.Info));
        ProcessEnd end;
        try
        {
            using var logs = isolation == GroupIsolation.Container
                ? null
                : LogFifos.Start(Directory.CreateDirectory(GroupPlace.Of(task.TaskId)).FullName);
            if (isolation == GroupIsolation.Container) _ = executor.Update(task.TaskId, TaskState.Starting);
            member.Process = processOf(task);
            end = await member.Process.Run(() => _ = executor.Update(task.TaskId, TaskState.Running));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            end = new(TaskState.Failed, e.Message) { Reason = TaskStatusReason.ContainerLaunchFailed };
        }

        lock (_gate)
        {
            end = member.Phase == MemberPhase.Stopping ? AfterStop(member, end) : end;
            if (!_isBroken && end.State == TaskState.Failed) _why = $"{OtherEnded}. Task '{task.Name}': {end.Message?.Split('\n')[0]}";
            _isBroken |= end.State != TaskState.Finished || member.IsKilled;
            member.Phase = MemberPhase.Ended;
            _ = Report(member, end);
            Advance();
        }
    }

    private ProcessEnd AfterStop(Member member, ProcessEnd end) => end switch
    {
        { Limitation: not null } => end,
        _ when !_isBroken && !member.IsKilled => new(TaskState.Finished, "The sidecar was stopped after the main tasks"),

        // Like a command task, a task without a container of its own has finished if it exits with 0.
        { State: TaskState.Finished } when GroupTasks.IsolationOf(member.Info) != GroupIsolation.Container => end,
        _ => new(TaskState.Killed, member.IsKilled ? end.Message : $"{end.Message}. {_why}"),
    };

    private async Task Report(Member member, ProcessEnd end)
    {
        var status = new Protocol.TaskStatus
        {
            TaskId = member.Info.TaskId,
            State = end.State,
            Message = end.Message,
            Reason = end.Reason,
            Limitation = end.Limitation,
        };
        await executor.Update(status).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        member.Reported.SetResult();
    }

    private sealed class Member(TaskInfo info)
    {
        public TaskInfo Info => info;

        public MemberPhase Phase { get; set; }

        public IGroupProcess? Process { get; set; }

        /// <summary>The kill named this task, and not another of its group.</summary>
        public bool IsKilled { get; set; }

        public KillPolicy? Policy { get; set; }

        public TaskCompletionSource Reported { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
