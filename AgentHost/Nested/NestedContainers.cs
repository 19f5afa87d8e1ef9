using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Flags;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Nested;

/// <summary>
/// Launches and recovers nested containers. Each is an ordinary container of <see cref="ContainerRunsService"/>, whose end goes to the
/// caller that waits for it and not to the agent's machine. Its record is written before it starts, and its end before anybody learns it.
/// </summary>
internal sealed partial class NestedContainers(
    NestedTable table, NestedPlanner planner, ParentVolumes volumes, ExecutorService executors, ContainerRunsService containers,
    CheckpointStore checkpoints, AgentRules rules, IGarbageCollector collector, TimeProvider time, ILogger<NestedContainers> log)
    : IContainerEvents
{
    /// <summary>A timer cannot wait much longer than this.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromDays(20);

    /// <summary>Returns when the container runs. The result is false if it existed already.</summary>
    /// <exception cref="ContainerizerException">The launch has failed, and nothing is left of it.</exception>
    public async Task<bool> Launch(SlaveId slave, LaunchContainerCall call, CancellationToken cancel)
    {
        var parentId = NestedRules.IdOf(call.ContainerId.Parent!);
        var parent = await containers.WhenRunning(parentId).WaitAsync(cancel);

        // Under the machine's lock, two launches cannot take the same name or the same resources.
        var (child, plan) = executors.Read(machine =>
            table.Find(NestedRules.IdOf(call.ContainerId)) is { } existing ? (existing, null)
            : parent is not null && machine.Table.Find(parentId) is { TakesTasks: true } executor ? Add(slave, executor, call, parent)
            : throw NoParent(parentId));
        if (plan is not null) Start(child, plan);
        return await child.Started.Task.WaitAsync(cancel)
            ? plan is not null
            : throw new ContainerizerException((await child.Ended.Task).Message);
    }

    public void Remove(NestedContainer child)
    {
        if (child.RunDirectory is { } run) Try(child, () => Directory.Delete(run, recursive: true));
        table.Remove(child);
    }

    /// <summary>The nested containers that may still run below these, for the containerizers' recovery.</summary>
    public static IEnumerable<ContainerSpec> SpecsBelow(IEnumerable<ContainerSpec> parents) =>
        from parent in parents
        from stored in NestedRecordStore.ReadAll(parent.RunDirectory!)
        where stored.Record?.End is null
        let sandbox = Path.Combine(Path.GetDirectoryName(parent.Directory)!, stored.Id.Value)
        select parent with
        {
            Id = stored.Id,
            Parent = parent.Id,
            Directory = Directory.Exists(sandbox) ? sandbox : parent.Directory,
            RunDirectory = NestedRecordStore.DirectoryOf(parent.RunDirectory!, stored.Id),
            Resources = stored.Record?.Share?.ToResources() ?? default,
            Limits = stored.Record?.Share?.ToLimits() ?? default,
            SharesCgroups = stored.Record is { Share: null },
        };

    /// <summary>Takes over the children of the executors that were found, before those executors are watched.</summary>
    public void Restore(IEnumerable<(SandboxPath Sandbox, string RunDirectory)> parents, IReadOnlyDictionary<ContainerId, IContainer> found)
    {
        NestedContainer[] children =
        [
            .. from parent in parents
               from stored in NestedRecordStore.ReadAll(parent.RunDirectory)
               select new NestedContainer(
                   parent.Sandbox.Container, parent.Sandbox with { Container = stored.Id },
                   NestedRecordStore.DirectoryOf(parent.RunDirectory, stored.Id), stored.Record ?? new(stored.Id.Value, "root", null)),
        ];
        var live = children.Where(child => found.ContainsKey(child.Id)).ToList();
        live.ForEach(child => collector.Unschedule(child.Sandbox.Directory));
        volumes.DetachAllBut(live.Select(child => child.Id).ToHashSet());
        foreach (var child in children)
        {
            table.TryAdd(child, null);
            child.Started.SetResult(true);
            if (found.TryGetValue(child.Id, out var container)) containers.Attach(container, child.Sandbox, this);
            else child.Ended.SetResult(child.Record.End ?? new(null, ContainerEvents.NothingFound, TaskStatusReason.SlaveRestarted));
            child.KillBy(grace => containers.Kill(child.Id, grace));
        }
    }

    void IContainerEvents.Starting(ContainerId container) => _ = LimitLaunch(table.Find(container)!);

    void IContainerEvents.Started(IContainer container) => table.Find(container.Id)!.Started.TrySetResult(true);

    void IContainerEvents.Attached(AgentAction.Attach attach, string? failure)
    {
    }

    Task IContainerEvents.Ended(ContainerId container, ContainerTermination end, string? errors)
    {
        End(table.Find(container)!, NestedEnd.Of(end, errors));
        return Task.CompletedTask;
    }

    private static ContainerizerException NoParent(ContainerId parent) => new($"Parent container {parent} does not exist, or is ending");

    private (NestedContainer, NestedPlan?) Add(SlaveId slave, AgentExecutor executor, LaunchContainerCall call, IContainer parent)
    {
        var plan = planner.Plan(executor, slave, call, parent);
        var run = plan.Spec.Checkpoint ? NestedRecordStore.DirectoryOf(checkpoints.RunDirectory(slave, executor.Key), plan.Spec.Id) : null;
        var child = new NestedContainer(parent.Id, executor.Sandbox with { Container = plan.Spec.Id }, run, plan.Record);
        if (!table.TryAdd(child, parent.Ended)) throw NoParent(parent.Id);
        return (child, plan with { Spec = plan.Spec with { RunDirectory = run } });
    }

    private void Start(NestedContainer child, NestedPlan plan)
    {
        try
        {
            var parentSandbox = (child.Sandbox with { Container = child.Parent }).Directory;
            CreateSandbox(child.Sandbox);
            if (plan.Link is { } place)
                ParentVolumes.LinkSandbox(parentSandbox, place, child.Sandbox, plan.FindParentAccount());
            var spec = plan.Spec.With(volumes.Attach(plan, parentSandbox));
            if (child.RunDirectory is { } run) NestedRecordStore.Write(run, child.Record);
            ResizeParent(child);
            containers.Start(child.Sandbox, spec, plan.Volumes, this);
            child.KillBy(grace => containers.Kill(child.Id, grace));
        }
        catch (Exception e)
        {
            // Whatever has failed, the parent must not wait for this child for ever.
            End(child, new(null, $"The task could not be started: {e.Message}", TaskStatusReason.ContainerLaunchFailed));
        }
    }

    /// <summary>A name may be used again. Its former sandbox belongs to a task, so the agent must not write into it.</summary>
    private void CreateSandbox(SandboxPath sandbox)
    {
        collector.Unschedule(sandbox.Directory);
        if (Directory.Exists(sandbox.Directory))
        {
            var former = (sandbox with { Container = new(Guid.NewGuid().ToString()) }).Directory;
            Directory.Move(sandbox.Directory, former);
            collector.Schedule(former, time.GetUtcNow());
        }

        SandboxStore.Create(sandbox, isLatest: false);
    }

    private async Task LimitLaunch(NestedContainer child)
    {
        try
        {
            await child.Started.Task.WaitAsync(rules.RegistrationTimeout < LongestWait ? rules.RegistrationTimeout : LongestWait, time);
        }
        catch (TimeoutException)
        {
            child.Failure = $"The container did not start within {DurationText.Format(rules.RegistrationTimeout)}; "
                + "for a large image, raise the agent's --executor_registration_timeout";
            child.Kill(TimeSpan.Zero);
        }
    }

    private void End(NestedContainer child, NestedEnd end)
    {
        var hasStarted = child.Started.Task.IsCompleted;
        end = child.Failure is { } failure ? new(end.Status, failure, TaskStatusReason.ContainerLaunchFailed) : end;
        volumes.Detach(child.Id);
        collector.Schedule(child.Sandbox.Directory, time.GetUtcNow());
        if (!hasStarted) Remove(child);
        else if (child.RunDirectory is { } run) Try(child, () => NestedRecordStore.Write(run, child.Record with { End = end }));
        child.Ended.SetResult(end);
        child.Started.TrySetResult(false);
        ResizeParent(child);
    }

    private void ResizeParent(NestedContainer child)
    {
        if (child.Record.Share is not null) executors.Step((machine, _, effects) => machine.Launches.Resize(child.Parent, effects));
    }

    /// <summary>A full disk must not keep a container's end from its parent.</summary>
    private void Try(NestedContainer child, Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (e is not DirectoryNotFoundException) LogNotStored(log, child.Id.Value, e.Message);
        }
    }

    [LoggerMessage(7620, LogLevel.Warning, "The checkpoint of nested container {Container} cannot be changed: {Reason}")]
    private static partial void LogNotStored(ILogger log, string container, string reason);
}
