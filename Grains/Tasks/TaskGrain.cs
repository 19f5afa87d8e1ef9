using System.Collections.Immutable;
using MesosOrleans.Audit;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace MesosOrleans.Tasks;

/// <summary>Answers for one task: asks the framework grain once, and is told of changes until the task ends.</summary>
[GrainType("task"), Reentrant]
public sealed class TaskGrain(TimeProvider time) : Grain, ITaskGrain, ITaskTimelineGrain
{
    internal static readonly TimeSpan AgentTimeout = TimeSpan.FromSeconds(2);

    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskSummary? _task;

    public async Task<TaskSummary?> Status()
    {
        var principal = Caller.Principal;
        var found = await Refresh();
        return found is not null && principal is not null
            && ServiceProvider.GetRequiredService<AuthorizationService>().ViewOf(principal).HidesAny
            && await GrainFactory.InternalFramework(found.FrameworkId).HiddenBy(found, principal) is { } action
                ? throw new NotAuthorizedException($"--acls does not allow {action} for this task to principal {principal}")
                : found;
    }

    public async Task<TaskSummary?> WaitForEnd(TimeSpan timeout)
    {
        var started = time.GetTimestamp();
        while (await Status() is { } task)
        {
            var left = timeout - time.GetElapsedTime(started);
            if (task.State.IsTerminal() || left <= TimeSpan.Zero)
            {
                return task;
            }

            // Asks again now and then, should a change be lost.
            var pause = left < TimeSpan.FromSeconds(2) ? left : TimeSpan.FromSeconds(2);
            await _changed.Task.WaitAsync(pause, time).ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }

        return null;
    }

    public async Task<bool> Kill()
    {
        var (framework, task) = TaskKeys.Split(this.GetPrimaryKeyString());
        var principal = Caller.Principal;
        var result = AuditEntry.Unknown;
        try
        {
            var isKnown = await GrainFactory.Framework(framework).KillTask(task, principal);
            result = isKnown ? AuditEntry.Accepted : AuditEntry.Refused;
            return isKnown;
        }
        catch (NotAuthorizedException)
        {
            result = AuditEntry.Refused;
            throw;
        }
        finally
        {
            ServiceProvider.GetService<AuditLog>()?.Record(new()
            {
                Principal = principal,
                Source = "gateway",
                Action = "kill",
                Target = $"framework_id={framework} task_id={task}",
                Result = result,
            });
        }
    }

    public Task Changed(TaskSummary task)
    {
        _task = task;
        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.SetResult();
        return Task.CompletedTask;
    }

    async Task<ImmutableArray<TaskEvent>> ITaskTimelineGrain.Timeline() =>
        Caller.Principal is null && ServiceProvider.GetRequiredService<AuthorizationService>().ViewOf(null).HidesAny
            ? throw new NotAuthenticatedException("--acls hides some tasks from a caller without a login: give a credential")
            : await ((ITaskTimelineGrain)this).TimelineFor(Caller.Principal);

    async Task<ImmutableArray<TaskEvent>> ITaskTimelineGrain.TimelineFor(string? principal)
    {
        var view = ServiceProvider.GetRequiredService<AuthorizationService>().ViewOf(principal);
        if ((await Status() ?? FindEnded(view.Apply(await GrainFactory.Registrar().Read()))) is not { } task) return [];
        var agent = GrainFactory.InternalSlave(task.SlaveId);
        var events = TimelineRules.Merge(task, await OrElse(agent.ReadTimeline(task.FrameworkId, task.TaskId), []), time.GetUtcNow());
        var all = await OrElse(ServiceProvider.GetRequiredService<ITimelineSource>().Complete(task, events), events);
        var showsOutput = (principal is not null || !ServiceProvider.GetRequiredService<AuthenticationSettings>().Http)
            && ServiceProvider.GetRequiredService<AuthorizationService>().WouldAllow(AclAction.AccessSandboxes, principal, task.User);
        return [.. all.Select(one => showsOutput ? one : new(one.At, one.Kind, one.Message))];
    }

    /// <summary>Asks each time, because the framework grain may be a new activation that does not know the watcher.</summary>
    private async Task<TaskSummary?> Refresh()
    {
        var (framework, task) = TaskKeys.Split(this.GetPrimaryKeyString());
        var changeBefore = _changed;
        var answer = await GrainFactory.Framework(framework).FindTask(task, this.AsReference<ITaskGrain>());

        // The framework may have ended right after the task, and its last change may have been lost.
        if (answer is null && _task?.State.IsTerminal() == false) answer = FindEnded(await GrainFactory.Registrar().Read());

        // A change can overtake the answer that was sent before it.
        if (answer is not null && _changed == changeBefore) _task = answer;
        return _task;
    }

    private TaskSummary? FindEnded(RegistryView registry)
    {
        var (framework, id) = TaskKeys.Split(this.GetPrimaryKeyString());
        return registry.Completed.LastOrDefault(one => one.Info.Id == framework)?.CompletedTasks.LastOrDefault(one => one.TaskId == id);
    }

    /// <summary>A part that does not answer must not cost the reader the rest.</summary>
    private async Task<T> OrElse<T>(Task<T> part, T otherwise) =>
        (await Task.WhenAny(part.WaitAsync(AgentTimeout, time))).IsCompletedSuccessfully ? await part : otherwise;
}
