using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Calls;

/// <summary>The seven calls (rules 18.2 to 18.14), each a process of its own: reads its message, does one thing, answers if there is an answer.</summary>
internal sealed class ContainerCalls(IBackend backend, Settings settings)
{
    private static readonly TimeSpan KillRetryInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Stays with the container, and says how it ends. Breaks off, leaving nothing, when the agent is gone before the container runs: one that comes back knows nothing of a launch that it has not seen to its end.
    /// </summary>
    public async Task<int> Launch(LaunchReport report)
    {
        var launch = CallStreams.Read(ContainerizerLaunchCodec.Instance);
        var asked = LaunchRules.Plan(launch, Environment.GetEnvironmentVariable, settings);

        var owner = UserOf(launch, asked.Directory);
        if (Rlimit.CheckCeilings(asked.Rlimits, settings.MaxRlimits, owner.IsRoot ? null : Native.HardLimit) is { } refusal)
            throw new ContainerizerException(refusal);
        if (asked.Limits.MemoryReservation is { } request)
            asked = asked with { OomScore = CgroupMemory.OomScore(request, (long?)launch.TeamMemBytes ?? Native.MachineMemory()) };

        // The operator has chosen the default image, and so lends what it takes to pull it.
        string[] lent = asked.Image.Text == settings.DefaultImage ? [Privileges.AgentLogins] : [];
        asked = asked with { Ids = IdsOf(launch, owner, asked), CgroupParent = launch.CgroupParent, MaxProcesses = launch.MaxProcesses };
        var admitted = TaskUserRules.Admit(asked, owner, [.. launch.Privileges, .. settings.AllowedParameters, .. lent]);
        var plan = admitted.Plan;
        var agentGone = CallStreams.InputClosed();
        SandboxStore.MakeOutputs(plan.Directory);
        FetcherClient.Fetch(launch.TaskInfo?.Command ?? launch.ExecutorInfo!.Command, launch, settings);
        using var logs = SandboxStore.StartLogs(plan.Directory);
        if (logs is not null) plan = plan with { Stdout = LogFifos.Stdout, Stderr = LogFifos.Stderr };

        // A failure leaves the socket behind, because the container may run on without its output.
        var carrier = logs is not null || backend.CopiesOutput(plan) ? CarrierOf(plan.Id).Listen() : null;
        // The files of variables and the sources of volumes may have been fetched just now.
        var user = new FileCredentials(owner.Uid, owner.Gid, [.. launch.Groups]);
        await Start(admitted with { Plan = EnvironmentFileStore.Read(plan) }, user, agentGone);
        if (!report.Runs())
        {
            await backend.Remove(plan.Id, CancellationToken.None);
            carrier?.Dispose();
            throw new OperationCanceledException();
        }

        SandboxStore.Detach(plan.Directory);
        try
        {
            // The logs need this process also while the agent is down.
            var ending = await backend.AwaitEnd(plan.Id, carrier is null ? report.Unread() : CancellationToken.None);
            logs?.Dispose();
            carrier?.Dispose();
            report.Ended(ending.ToTermination());
        }
        catch (OperationCanceledException)
        {
            // Nobody listens any more: wait will be called.
        }
        catch (OutputCutException e)
        {
            // Without a report the agent calls wait, which ends the container.
            logs?.Dispose();
            CarrierOf(plan.Id).GiveUp(e.Message);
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
        var ending = await AwaitEndOrLoss(id, CallStreams.OutputUnread());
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
        if (destroy.Grace is null) CarrierOf(id).Remove();
        new MountStaging(settings.WorkDirectory, id).Dispose();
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
        await OutputCarrier.RemoveOrphans(settings.WorkDirectory, backend);
        MountStaging.RemoveAll(settings.WorkDirectory);
        return 0;
    }

    private static FileOwner UserOf(ContainerizerLaunch launch, string sandbox)
    {
        if (launch is { UserId: { } user, GroupId: { } group }) return new(user, group);

        // An agent that sends no numbers has given the sandbox to the task's user (rule 18.8).
        return launch.User is null ? new FileOwner(0, 0) : FileOwner.Of(sandbox);
    }

    /// <summary>A directory that a user names as its image has this machine's owners, and must not become the team's.</summary>
    private Linux.TeamIds? IdsOf(ContainerizerLaunch launch, FileOwner owner, ContainerPlan plan)
    {
        if (launch.FirstId is not { } first || settings.ChosenBackend != BackendKind.Oci) return null;

        var isDirectory = plan.Image.Path is { } path && plan.Image.Text != settings.DefaultImage && !File.Exists($"{path}/index.json");
        return isDirectory ? null : new(owner.Uid, owner.Gid, first, [.. launch.Groups, .. plan.Devices.Groups]);
    }

    private async Task Start(AdmittedPlan admitted, FileCredentials user, CancellationToken agentGone)
    {
        using var staging = new MountStaging(settings.WorkDirectory, admitted.Plan.Id);
        using var sources = new VolumeSources(admitted.Plan, user, staging, settings);
        var opened = sources.Open();
        try
        {
            await backend.Launch(admitted with { Plan = opened }, agentGone);
        }
        catch (ContainerizerException e) when (MountErrors.Explain(e.Message, admitted.Plan, opened) is { } explanation)
        {
            throw new ContainerizerException(explanation, e);
        }
    }

    private OutputCarrier CarrierOf(string id) => new(settings.WorkDirectory, id);

    /// <summary>Kills a container whose output nobody takes any more, which would otherwise look healthy.</summary>
    private async Task<Ending> AwaitEndOrLoss(string id, CancellationToken cancellation)
    {
        var carrier = CarrierOf(id);
        var ended = backend.AwaitEnd(id, cancellation);
        await Task.WhenAny(ended, carrier.AwaitEnd(cancellation));
        if (!carrier.IsLost) return await ended;

        var loss = carrier.Loss;
        while (!ended.IsCompleted && !await TryKill(id, cancellation))
        {
            await Task.Delay(KillRetryInterval, TimeProvider.System, cancellation);
        }

        await ended;
        return loss;
    }

    /// <summary>Returns false while Docker's engine is down.</summary>
    private async Task<bool> TryKill(string id, CancellationToken cancellation)
    {
        try
        {
            await backend.Signal(id, Native.SigKill, cancellation);
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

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
