using System.Collections.Concurrent;
using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Protocol;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.AgentHost.Volumes.Helpers;

/// <summary>
/// Does the agent's part for the helper task of a volume operation; see <see cref="VolumeHelper"/>. It gets most services only when a
/// helper comes, because they depend on the service that calls it.
/// </summary>
internal sealed class HelperAttachment(IServiceProvider services, VolumeAttachments volumes, TimeProvider time) : IContainerAttachment
{
    private const int MaxErrorBytes = 600;

    private static readonly TimeSpan AfterTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The containers that are helpers, or that were recovered and so may be.</summary>
    private readonly ConcurrentDictionary<ContainerId, bool> _candidates = new();

    private HelperStreams Streams => services.GetRequiredService<HelperStreams>();

    private HookRunner Hooks => services.GetRequiredService<HookRunner>();

    public bool Concerns(ContainerSpec spec) => spec.Setup?.Helper is not null;

    public async Task<ContainerSpec> Attach(ContainerSpec spec, CancellationToken cancel)
    {
        var setup = spec.Setup!;
        var helper = setup.Helper!;
        _candidates[spec.Id] = true;
        var layout = new VolumeLayout(services.GetRequiredService<ContainerSettings>().WorkDirectory);
        string[] directories = [.. setup.Mounts.Select(layout.DirectoryOf)];
        var requests = new HelperRequests(services.GetRequiredService<ExecutorService>(), volumes, spec.Id, directories, time);
        if (helper.IsExclusive) await requests.WhenAlone(cancel);

        if (helper.Hooks is { Before: { } before } hooks
            && await Hooks.Run("before", before, spec.FrameworkId, hooks.TaskId, cancel) is { } failure)
        {
            throw new ContainerizerException(failure);
        }

        var link = await services.GetRequiredService<AgentMaster>().Connection.Value.WaitAsync(cancel);
        var door = Streams.Open(spec.Id, helper);
        _ = requests.Serve(door);
        return WithProgram(spec, new()
        {
            [HelperProtocol.PortVariable] = $"{door.Port}",
            [HelperProtocol.SecretVariable] = door.Secret,
            [HelperProtocol.ClusterVariable] = link.ClusterId ?? "",
            [HelperProtocol.TeamVariable] = spec is { Team: not null, KeepsOwners: true } ? "1" : "",
        });
    }

    public Task Detach(ContainerId container)
    {
        if (_candidates.ContainsKey(container)) Streams.Close(container);
        return Task.CompletedTask;
    }

    public Task Recover(IReadOnlySet<ContainerId> known, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>A container that a former process of the agent has started.</summary>
    public void Adopt(ContainerId container) => _candidates[container] = true;

    /// <summary>Runs the command that must follow a helper, however that has ended. Returns its result, or its errors.</summary>
    public async Task<(ContainerTermination End, string? Output)> Finish(SandboxPath sandbox, ContainerTermination end, string? errors)
    {
        if (!_candidates.TryRemove(sandbox.Container, out _)) return (end, errors);
        if (Find(sandbox.Container) is not var (framework, helper)) return (end, errors);

        var isSuccess = !end.IsLimitation && end.Exit.ExitCode == 0;
        var afterFailure = await RunAfter(framework, helper.Hooks);
        var resultFile = Path.Combine(sandbox.Directory, HelperProtocol.ResultFile);
        if (!isSuccess)
        {
            var cause = end.Exit.ExitCode == 1 ? OutputFileStore.Tail(resultFile, 0, MaxErrorBytes) : null;
            return (end, string.IsNullOrEmpty(cause) ? OutputFileStore.Tail(sandbox.Errors, 0, MaxErrorBytes) : cause);
        }

        var output = OutputFileStore.Tail(resultFile, 0, HelperProtocol.MaxResultBytes);
        return afterFailure is not null && StepJson.Read<StepResult>(output ?? "") is { } result
            ? (end, StepJson.Write(result with { AfterFailure = afterFailure }))
            : (end, output);
    }

    /// <summary>The last word of the task's command names the work, and the program is always the agent's own.</summary>
    private static ContainerSpec WithProgram(ContainerSpec spec, Dictionary<string, string> variables)
    {
        var path = ContainerizerHosting.VolumeHelperPath;
        ImmutableArray<string> arguments = [HelperProtocol.Program, spec.Command.Split(' ')[^1]];
        if (spec.External is { Task: { Command: { } command } task } request)
        {
            var added = variables.Select(one => new EnvironmentVariable(one.Key, one.Value));
            command = command with { Shell = false, Value = path, Arguments = arguments, Environment = [.. command.Environment, .. added] };
            spec = spec with { External = request with { Task = task with { Command = command } } };
        }

        var environment = spec.Environment.ExceptBy(variables.Keys, one => one.Key).Concat(variables).ToDictionary();
        return spec with { Command = path, Arguments = arguments, Environment = environment };
    }

    private (FrameworkId Framework, VolumeHelper Helper)? Find(ContainerId container) =>
        services.GetRequiredService<ExecutorService>().Read<(FrameworkId, VolumeHelper)?>(machine =>
        {
            var executor = machine.Table.Find(container);
            var task = executor?.Launched.Values.Concat(executor.Queued.Values).Concat(executor.Ended.Values).FirstOrDefault();
            return task?.Info.Setup?.Helper is { } helper ? (executor!.Framework.Id, helper) : null;
        });

    private async Task<string?> RunAfter(FrameworkId framework, HelperHooks? hooks)
    {
        if (hooks?.After is not { } after) return null;

        using var timeout = new CancellationTokenSource(AfterTimeout, time);
        try
        {
            return await Hooks.Run("after", after, framework, hooks.TaskId, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            return $"backup.after has not ended within {AfterTimeout.TotalMinutes} minutes";
        }
    }
}
