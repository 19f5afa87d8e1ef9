using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>
/// Derives the state of a pod's copy from the statuses of its containers, which arrive in any order and may repeat. The copy ends only
/// when all of them have ended, so its number, ports and volumes are never used twice.
/// </summary>
/// <remarks>
/// The agent stops the whole group when one container fails. A container that is merely unknown, as a finished one is after a restore,
/// therefore says nothing about the others and does not stop the copy.
/// </remarks>
internal static class PodStatusFold
{
    /// <summary>Returns the copy's record with the status applied to its container.</summary>
    public static CopyRecord Apply(CopyState copy, TaskStatus status, DateTimeOffset now)
    {
        var (task, before) = (copy.Task, copy.Task.Containers.First(one => one.TaskId == status.TaskId.Value));

        // Unreachable without an agent is TASK_UNKNOWN. With one, it is about the whole copy.
        var state = status is { State: TaskState.Unreachable, SlaveId: null } ? TaskState.Lost : status.State;
        if (state == TaskState.Unreachable || IsStale(before.State, state)) return copy.Record;

        var after = before with
        {
            State = state,
            ChangedAt = state == before.State ? before.ChangedAt : now,
            Message = status.IsReconciliation && !state.IsTerminal() ? before.Message : StatusText.Of(status),
            CheckResult = status.CheckStatus ?? before.CheckResult,
        };
        var all = task.Containers.Replace(before, after);
        after = after with { IsCause = before.IsCause || (!all.Any(one => one.IsCause) && IsFailure(copy, all, after, status)) };
        Label[] secrets = [.. TaskSecrets.VersionsIn(status).Except(task.SecretVersions)];
        var freed = state == TaskState.Finished && !copy.HasVolumes
            && copy.Definition.Task.Pod?.Containers.FirstOrDefault(one => one.Name == after.Name) is { } finished
            ? PodTaskBuilder.ShareOf(finished, copy.Record.Resources, task.Role)
            : null;
        return copy.Record with
        {
            Task = task with
            {
                Containers = after == before ? task.Containers : task.Containers.Replace(before, after),
                SecretVersions = secrets is [] ? task.SecretVersions : task.SecretVersions.AddRange(secrets),
            },

            // An update must not count on room that a finished container has already given back.
            Resources = copy.Record.Resources - (freed ?? default),
        };
    }

    /// <summary>The status that the copy would have if it were one task.</summary>
    public static TaskStatus StatusOf(ServiceTask copy, TaskStatus last)
    {
        var all = copy.Containers;
        var cause = all.FirstOrDefault(one => one.IsCause) ?? all.FirstOrDefault(StopsGroup);
        var state = all.All(one => one.State.IsTerminal())
            ? (cause ?? all.First(one => one.Role == PodRole.Main)).State
            : last is { State: TaskState.Unreachable, SlaveId: not null } ? TaskState.Unreachable
            : copy.State == TaskState.Unreachable && (last.State.IsTerminal() || last.State == TaskState.Unreachable) ? copy.State
            : cause is not null || all.All(one => one.Role != PodRole.Main || one.State.IsTerminal()) ? TaskState.Killing
            : all.All(one => one.Role == PodRole.Init || one.State == TaskState.Running || one.State.IsTerminal()) ? TaskState.Running
            : all.Any(one => one.State is TaskState.Starting or TaskState.Running or TaskState.Finished) ? TaskState.Starting
            : TaskState.Staging;
        return new()
        {
            TaskId = new(copy.Id),
            SlaveId = new(copy.AgentId),
            State = state,
            Message = cause is not null ? Describe(cause)
                : state == TaskState.Starting && all.FirstOrDefault(IsInitializing) is { } init
                    ? $"Init container '{init.Name}' is running."
                : state is TaskState.Running or TaskState.Starting ? null
                : last.Message,
            ContainerStatus = last.ContainerStatus,
        };
    }

    public static string Describe(ContainerTask container) =>
        $"Container '{container.Name}': {container.Message ?? container.State.WireName()}";

    /// <summary>The containers of a copy that has ended without their own reports.</summary>
    public static ImmutableArray<ContainerTask> Ended(ImmutableArray<ContainerTask> all, TaskState state, DateTimeOffset now) =>
        [.. all.Select(one => one.State.IsTerminal() ? one : one with { State = state, ChangedAt = now })];

    private static bool IsInitializing(ContainerTask one) => one is { Role: PodRole.Init, State: TaskState.Starting or TaskState.Running };

    private static bool StopsGroup(ContainerTask one) =>
        one.State == TaskState.Killing || (one.State.IsTerminal() && one.State is not (TaskState.Finished or TaskState.Lost));

    private static bool IsStale(TaskState known, TaskState next) => known switch
    {
        TaskState.Lost or TaskState.Staging => false,
        TaskState.Starting => next == TaskState.Staging,
        TaskState.Running => next is TaskState.Staging or TaskState.Starting,
        TaskState.Killing => !next.IsTerminal(),
        _ => true,
    };

    /// <summary>Any exit after a kill is TASK_KILLED, so the other exits count even if the copy is already stopping.</summary>
    private static bool IsFailure(CopyState copy, ImmutableArray<ContainerTask> all, ContainerTask container, TaskStatus status) =>
        container.State switch
        {
            TaskState.Failed => true,
            TaskState.Finished => container.Role == PodRole.Main
                && all.All(one => one.Role != PodRole.Main || one.State is TaskState.Finished or TaskState.Lost),
            TaskState.Killed => status.Healthy == false && copy.StopReason is null,
            var state => state.IsTerminal() && CopyRules.IsFailure(copy, status),
        };
}
