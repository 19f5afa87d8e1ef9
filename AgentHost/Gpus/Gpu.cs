using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>One whole GPU of this machine.</summary>
/// <param name="Index">What <c>--nvidia_gpu_devices</c> calls it.</param>
/// <param name="Nodes">The device files that belong to no other GPU, with their numbers.</param>
internal sealed record Gpu(int Index, ImmutableArray<DeviceNode> Nodes)
{
    /// <summary>Names the GPU in checkpoints. Its index could change when a CDI file is generated again.</summary>
    public string Key => Nodes[0].HostPath;

    /// <summary>A file that is generated again may list the nodes in another order.</summary>
    public bool Has(string key) => Nodes.Any(node => node.HostPath == key);

    public string? Uuid { get; init; }

    /// <summary>What a container needs for this GPU, with <see cref="Nodes"/>.</summary>
    public DeviceEdits Edits { get; init; } = DeviceEdits.None;

    /// <summary>What a container needs once, however many GPUs of the same file it has.</summary>
    public DeviceEdits Shared { get; init; } = DeviceEdits.None;

    /// <summary>Why no task can get it, or null.</summary>
    public string? Problem { get; init; }
}
