using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Authentication;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Nested;

/// <summary>All that the launch of a nested container needs of the agent's machine.</summary>
internal sealed record NestedPlan(NestedRecord Record, ContainerSpec Spec)
{
    /// <summary>Where a link to the container's sandbox goes in the parent's; null for none.</summary>
    public string? Link { get; init; }

    /// <summary>The task's own persistent volumes.</summary>
    public ImmutableArray<VolumeUse> Volumes { get; init; } = [];

    /// <summary>The persistent volumes in the parent's sandbox.</summary>
    public ImmutableArray<VolumeUse> ParentVolumes { get; init; } = [];

    /// <summary>Null for the agent's own user.</summary>
    public string? ParentUser { get; init; }

    public TeamIdentity? ParentTeam { get; init; }

    public bool HasImage { get; init; }

    /// <summary>The tasks of the parent that have not ended, in their order, with the container's own.</summary>
    public ImmutableArray<TaskInfo> Group { get; init; } = [];

    public UserAccount? FindParentAccount() => ContainerUserClient.Account(ParentUser, ParentTeam);
}

/// <summary>
/// Turns a launch call into a container. A container that is named after a task of the default executor runs that task as the masters
/// authorized it, whatever the call says. Any other gets no user, secret or resources beyond its parent's.
/// </summary>
internal sealed class NestedPlanner(AgentRules rules, ContainerSettings settings, ContainerizerPlan containerizers, NestedTable table)
{
    /// <summary>Each container costs the agent a process or two, even if it shares its parent's cgroups.</summary>
    private const int ChildrenMax = 256;

    /// <exception cref="ContainerizerException">The launch is refused.</exception>
    public NestedPlan Plan(AgentExecutor executor, SlaveId slave, LaunchContainerCall call, IContainer parent)
    {
        var name = call.ContainerId.Value;
        var own = executor.Launched.Values.Select(one => one.Info)
            .FirstOrDefault(one => one.Isolation != GroupIsolation.None && GroupTasks.ContainerName(one.TaskId) == name);
        var ofParent = settings.RequestOf(executor);
        var task = own is { Isolation: GroupIsolation.Container } ? own : TaskOf(executor, ofParent, slave, call, own);
        var spec = settings.NestedSpecOf(executor, task, NestedRules.IdOf(executor.Container, name));
        if (task != own) spec = spec with { Request = spec.Request! with { Kind = ProcessKind.NestedContainer, Parent = ofParent } };

        // The launch asks the gate too, but only after the shared volumes have been made.
        if (LaunchGate.Validate(spec.Request!, spec.Granted) is { } refusal) throw new ContainerizerException(refusal);

        if (task != own && ofParent.HasImage) spec = WithoutNewPrivileges(spec);

        var hasImage = containerizers.Choose(spec.CommandContainer, spec.Container, out _) == ContainerizerPlan.External;
        var canShare = !hasImage && parent is MesosContainer && task.Container?.LinuxInfo?.ShareCgroups != false;
        var share = own is null ? ShareOf(executor, call, canShare)
            : canShare && own.Isolation == GroupIsolation.Container ? null
            : ContainerShare.Of(own.Resources, rules.Limits.Sum(own.Resources, [own]));
        spec = spec with
        {
            Resources = task == own ? own.Resources : share?.ToResources() ?? default,
            Limits = share?.ToLimits() ?? default,
            SharesCgroups = share is null,
            ParentCgroups = share is null ? ((MesosContainer)parent).Memberships : [],
            ParentProcess = settings.TeamOf(executor) is not null && parent is MesosContainer { Pid: { } pid, StartTime: { } ticks }
                ? new(pid, ticks)
                : null,
        };

        var layout = new VolumeLayout(settings.WorkDirectory);
        ImmutableArray<VolumeUse> parentVolumes =
            [.. layout.UsesOf(executor.Info), .. executor.Launched.Values.SelectMany(one => layout.UsesOf(one.Info))];
        if (own is { Isolation: GroupIsolation.Cgroups }) spec = spec with { KeptPaths = PathsOf(executor, parentVolumes) };

        var user = WorkOwner.Of(executor.Framework.Info, task.Command!.User, null).User;
        return new(new(name, user, share) { Task = own?.TaskId.Value }, spec)
        {
            Link = own is null ? $"containers/{name}" : task == own ? GroupPlace.Of(own.TaskId) : null,
            Volumes = task == own ? layout.NestedUsesOf(own) : [],
            ParentVolumes = parentVolumes,
            Group = [.. executor.Launched.Values.Select(one => one.Info)],
            ParentUser = settings.UserOf(executor),
            ParentTeam = settings.TeamOf(executor),
            HasImage = hasImage,
        };
    }

    /// <summary>The parent chooses its child's mounts, and could give <c>su</c> its own <c>/etc</c>, even if its owner is root.</summary>
    private static ContainerSpec WithoutNewPrivileges(ContainerSpec spec)
    {
        var variables = spec.External!.Environment.SetItem(ContainerSupport.NoNewPrivilegesVariable, "1");
        return spec with { External = spec.External with { Environment = variables } };
    }

    /// <summary>A child that names no image stays in its parent's.</summary>
    private static ContainerInfo? WithImageOf(ProcessRequest parent, ContainerInfo? container)
    {
        if (parent.Image is null || container is { Mesos.Image: not null }) return container;

        var image = new ContainerImage { Type = ImageType.Docker, Docker = new(parent.Image) };
        return (container ?? new() { Type = ContainerType.Mesos }) with { Mesos = new() { Image = image }, Raw = [] };
    }

    /// <summary>A task that has only cgroups of its own runs in its executor's sandbox, with that one's volumes.</summary>
    private ImmutableArray<string> PathsOf(AgentExecutor executor, ImmutableArray<VolumeUse> volumes) =>
    [
        executor.Sandbox.Directory, Path.Combine(VolumeLink.Root(settings.WorkDirectory), executor.Container.Value),
        .. volumes.Where(use => !use.IsReadOnly).Select(use => use.Directory),
    ];

    private TaskInfo TaskOf(AgentExecutor executor, ProcessRequest parent, SlaveId slave, LaunchContainerCall call, TaskInfo? own)
    {
        var command = call.Command ?? new CommandInfo { Value = "", Shell = false };
        var task = new TaskInfo
        {
            Name = call.ContainerId.Value,
            TaskId = own?.TaskId ?? new(call.ContainerId.Value),
            SlaveId = slave,
            Resources = call.Resources,
            Command = string.IsNullOrEmpty(command.User) ? command with { User = executor.Info.Command.User } : command,
            Container = own is null ? WithImageOf(parent, call.Container) : null,
            Role = executor.Info.Role,
        };
        var refusal = task switch
        {
            _ when own is null && table.ChildrenOf(executor.Container).Length >= ChildrenMax =>
                $"The parent has {ChildrenMax} nested containers: remove those that have ended",
            _ when TaskSecrets.AreUsedBy(task) => LaunchGate.NoSecretsForChildren,
            _ when parent.User == ProcessRequest.Root && GroupTasks.IsOtherUser(task.Command, parent.User) && !settings.SwitchUser =>
                "The agent has --switch_user=false: remove 'command.user'",
            _ => TaskRefusal.Of(task) ?? ContainerSupport.ValidateNested(task.Container),
        };
        return refusal is null ? task : throw new ContainerizerException(refusal);
    }

    private ContainerShare? ShareOf(AgentExecutor executor, LaunchContainerCall call, bool canShare)
    {
        if (call.Limits.FirstOrDefault(limit => limit.Key is not ("cpus" or "mem")) is { } unknown)
            throw new ContainerizerException($"'limits' has '{unknown.Key}': only cpus and mem can be limited");
        var wanted = ContainerShare.Of(call.Resources, ResourceLimits.Of(call.Limits));
        var isUnsized = wanted == new ContainerShare(0, 0);
        if (isUnsized && canShare) return null;

        // A task's share stays taken while its container has not started yet.
        var taken = table.ChildrenOf(executor.Container).Where(child => child.Record.Task is null && !child.Ended.Task.IsCompleted)
            .Select(child => child.Record.Share).OfType<ContainerShare>()
            .Concat(executor.Launched.Values.Select(one => one.Info).Where(one => one.Isolation != GroupIsolation.None)
                .Select(one => ContainerShare.Of(one.Resources, rules.Limits.Sum(one.Resources, [one]))));
        var left = NestedBudget.Left(ContainerShare.Of(executor.Resources, rules.LimitsOf(executor)), taken);
        wanted = isUnsized ? NestedBudget.HalfOf(left) : wanted;
        return NestedBudget.Validate(wanted, left) is { } refusal ? throw new ContainerizerException(refusal) : wanted;
    }
}
