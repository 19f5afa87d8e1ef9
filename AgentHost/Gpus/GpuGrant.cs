using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>Turns a container's GPUs into the edits and variables that its containerizer applies.</summary>
internal static partial class GpuGrant
{
    public static ContainerSpec Apply(ContainerSpec spec, ImmutableArray<Gpu> gpus, ILogger log)
    {
        var edits = gpus.Select(gpu => gpu.Shared).Distinct().Concat(gpus.Select(gpu => gpu.Edits))
            .Aggregate(DeviceEdits.None, (all, more) => all.With(more));
        edits = edits with
        {
            Nodes = [.. edits.Nodes.Select(Resolve).OfType<DeviceNode>()],
            Variables = [.. edits.Variables, .. VariablesOf(gpus)],
        };
        if (spec.CommandContainer is not null || spec.Container is { Type: ContainerType.Docker } or { Mesos.Image: not null })
            RequireSources(edits.Mounts);
        var variables = new Dictionary<string, string>(spec.Environment, StringComparer.Ordinal);
        foreach (var pair in gpus.IsEmpty ? [] : edits.Variables.Select(variable => variable.Split('=', 2)))
        {
            // The task's own value counts, and one that it has only inherited from the agent does not.
            if (spec.Environment.GetValueOrDefault(pair[0]) is not { } own || own == Environment.GetEnvironmentVariable(pair[0]))
                variables[pair[0]] = pair[1];
        }

        return spec with { Devices = edits, Environment = variables };

        // Each launch looks again, because nvidia-uvm exists only once its module is loaded.
        DeviceNode? Resolve(DeviceNode node)
        {
            if (DeviceFiles.Resolve(node) is { } found) return found;
            if (gpus.Any(gpu => gpu.Nodes.Any(own => own.HostPath == node.HostPath)))
                throw new ContainerizerException($"its GPU's device {node.HostPath} has disappeared from the agent's machine");
            LogMissing(log, spec.Id.Value, node.HostPath);
            return null;
        }
    }

    // Only an image gets the mounts. Docker would make a directory for a missing one, and runc's error names no remedy.
    private static void RequireSources(ImmutableArray<DeviceMount> mounts)
    {
        if (mounts.FirstOrDefault(mount => mount.Type == "bind" && !Path.Exists(mount.HostPath)) is not { } missing) return;
        throw new ContainerizerException($"the agent's CDI file names {missing.HostPath}, which does not exist; "
            + "after a driver's upgrade, run 'nvidia-ctk cdi generate' again");
    }

    private static IEnumerable<string> VariablesOf(ImmutableArray<Gpu> gpus)
    {
        if (gpus.IsEmpty) yield break;
        yield return $"MESOS_GPU_DEVICES={string.Join(',', gpus.Select(gpu => gpu.Nodes[0].Path))}";

        // Indexes would be wrong, because CUDA numbers only the GPUs that it can open.
        if (gpus.All(gpu => gpu.Uuid is not null)) yield return $"CUDA_VISIBLE_DEVICES={string.Join(',', gpus.Select(gpu => gpu.Uuid))}";
    }

    [LoggerMessage(683, LogLevel.Warning, "Container {Container} starts without the device {Path}, which does not exist")]
    private static partial void LogMissing(ILogger log, string container, string path);
}
