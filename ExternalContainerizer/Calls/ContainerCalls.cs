using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Calls;

/// <summary>The seven calls (rules 18.2 to 18.14), each a process of its own: reads its message, does one thing, answers if there is an answer.</summary>
internal sealed class ContainerCalls(IBackend backend, Settings settings)
{
    /// <summary>
    /// Stays with the container, and says how it ends. Breaks off, leaving nothing, when the agent is gone before the container runs: one that comes back knows nothing of a launch that it has not seen to its end.
    /// </summary>
    public async Task<int> Launch(LaunchReport report)
    {
        var launch = CallStreams.Read(ContainerizerLaunchCodec.Instance);
        var asked = LaunchRules.Plan(launch, Environment.GetEnvironmentVariable, settings);
        var isRoot = launch.User is null || FileOwner.Of(asked.Directory).IsRoot;
        if (Rlimit.CheckCeilings(asked.Rlimits, settings.MaxRlimits, isRoot ? null : Native.HardLimit) is { } refusal)
            throw new ContainerizerException(refusal);
        if (asked.Limits.MemoryReservation is { } request)
            asked = asked with { OomScore = CgroupMemory.OomScore(request, Native.MachineMemory()) };

        ContainerPlan ForUser()
        {
            if (launch.User is not { } name) return asked;

            // The agent has given it to him (rule 18.8).
            var user = FileOwner.Of(asked.Directory);
            return TaskUserRules.Apply(asked, name, user, path => user.Reach(path, asked.Directory), settings.AllowedParameters);
        }

        var plan = ForUser();
        var agentGone = CallStreams.InputClosed();
        SandboxStore.MakeOutputs(plan.Directory);
        FetcherClient.Fetch(launch.TaskInfo?.Command ?? launch.ExecutorInfo!.Command, launch, settings);
        // Check the volumes again, because an archive may have replaced the source of one with a link.
        plan = ForUser();
        if (!isRoot) plan = plan with { Image = CheckedImage(plan) };
        using var logs = SandboxStore.StartLogs(plan.Directory);
        if (logs is not null) plan = plan with { Stdout = LogFifos.Stdout, Stderr = LogFifos.Stderr };
        // It may have been fetched just now.
        await backend.Launch(EnvironmentFileStore.Read(plan), agentGone);
        if (!report.Runs())
        {
            await backend.Remove(plan.Id, CancellationToken.None);
            throw new OperationCanceledException();
        }

        SandboxStore.Detach(plan.Directory);
        try
        {
            // The logs need this process also while the agent is down.
            var ending = await backend.AwaitEnd(plan.Id, logs is null ? report.Unread() : CancellationToken.None);
            logs?.Dispose();
            report.Ended(ending.ToTermination());
        }
        catch (OperationCanceledException)
        {
            // Nobody listens any more: wait will be called.
        }

        return 0;
    }

    /// <summary>
    /// Blocks for the container's life, and may be killed at any time. The container stays until it is destroyed: an agent that heard of the end and was killed before it had
    /// written it down asks again.
    /// </summary>
    public async Task<int> Wait()
    {
        var id = LaunchRules.Checked(CallStreams.Read(ContainerizerWaitCodec.Instance).ContainerId);
        var ending = await backend.AwaitEnd(id, CallStreams.OutputUnread());
        try
        {
            CallStreams.Write(ContainerizerTerminationCodec.Instance, ending.ToTermination());
            return 0;
        }
        catch (IOException e)
        {
            throw new ContainerizerException($"cannot report the exit of container '{id}' to the agent: {e.Message}", e);
        }
    }

    public async Task<int> Update()
    {
        var update = CallStreams.Read(ContainerizerUpdateCodec.Instance);
        var limits = ContainerLimits.Of(update.Resources, settings.CpuQuota).WithBurst(ResourceLimits.Of(update.Limits));
        await backend.Update(LaunchRules.Checked(update.ContainerId), limits.ForUpdate(), CancellationToken.None);
        return 0;
    }

    public async Task<int> Usage()
    {
        var id = LaunchRules.Checked(CallStreams.Read(ContainerizerUsageCodec.Instance).ContainerId);
        CallStreams.Write(ResourceStatisticsCodec.Instance, await backend.Usage(id, CallStreams.OutputUnread()));
        return 0;
    }

    /// <summary>With a grace it ends the container and keeps it, so that <c>wait</c> can tell how it ended.</summary>
    public async Task<int> Destroy()
    {
        var destroy = CallStreams.Read(ContainerizerDestroyCodec.Instance);
        var id = LaunchRules.Checked(destroy.ContainerId);
        await (destroy.Grace is { } grace ? End(id, grace) : backend.Remove(id, CancellationToken.None));
        return 0;
    }

    public async Task<int> Containers()
    {
        var found = await backend.List(CallStreams.OutputUnread());
        CallStreams.Write(ContainerizerContainersCodec.Instance, new ContainerizerContainers { Containers = [.. found.Select(id => new ContainerId(id))] });
        return 0;
    }

    public async Task<int> Recover()
    {
        await backend.Recover(CancellationToken.None);
        return 0;
    }

    // A directory is an image only for a user who could enter it, unless the operator provides it.
    private ImageName CheckedImage(ContainerPlan plan) =>
        plan.Image.Path is not { } path || plan.Image.Text == settings.DefaultImage || settings.ChosenBackend == BackendKind.Docker
            ? plan.Image
            : plan.Image with { Path = FileOwner.Of(plan.Directory).ReachImage(path, plan.Directory) };

    private async Task End(string id, TimeSpan grace)
    {
        await backend.Stop(id, CancellationToken.None);
        using var patience = new CancellationTokenSource(grace);
        try
        {
            await backend.AwaitEnd(id, patience.Token);
        }
        catch (OperationCanceledException)
        {
            await backend.Signal(id, Native.SigKill, CancellationToken.None);
            await backend.AwaitEnd(id, CancellationToken.None);
        }
    }
}
