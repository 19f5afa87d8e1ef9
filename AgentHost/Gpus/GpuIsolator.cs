using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary><c>gpu/nvidia</c>: denies a container without an image every GPU that it was not assigned. Other devices stay usable.</summary>
internal sealed class GpuIsolator : IIsolator
{
    public static readonly IReadOnlyList<string> Controllers = ["devices"];

    private readonly CgroupLayout _layout;
    private readonly GpuInventory _gpus;

    public GpuIsolator(CgroupLayout layout, GpuInventory gpus)
    {
        (_layout, _gpus) = (layout, gpus);

        // Below a list of allowed devices, the kernel would silently ignore a denial that a wildcard covers.
        var root = layout.RootOf(Controllers[0]);
        if (layout.Version == CgroupVersion.V1 && CgroupStore.Read(root, "devices.list")?.Trim() != "a *:* rwm")
            throw new IsolatorException($"gpu/nvidia needs the cgroup {root} to allow all devices; choose another --cgroups_root");
    }

    public bool MakesCgroups => true;

    public IIsolation Prepare(ContainerSpec spec)
    {
        var isolation = new Isolation(_layout, spec.Id, _gpus.DeniedTo(spec.Devices));
        isolation.Create(spec.Resources);
        return isolation;
    }

    /// <summary>The kernel has kept the rules. A container from before <c>gpu/nvidia</c> was turned on has no cgroup to enter.</summary>
    public IIsolation Recover(ContainerSpec spec) =>
        Directory.Exists(_layout.Of(Controllers[0], spec.Id)) ? new Isolation(_layout, spec.Id, []) : new NoIsolation();

    public Task CleanUpAllBut(IReadOnlySet<ContainerId> known) => CgroupIsolation.DestroyAllBut(_layout, Controllers, known);

    private sealed class NoIsolation : IIsolation;

    private sealed class Isolation(CgroupLayout layout, ContainerId container, ImmutableArray<DeviceNode> denied)
        : CgroupIsolation(layout, container, Controllers)
    {
        protected override void Begin(Resources resources, ResourceLimits limits)
        {
            if (Layout.Version == CgroupVersion.V2)
            {
                DeviceFilter.Deny(Cgroup, denied);
                return;
            }

            foreach (var node in denied)
                CgroupStore.Write(Cgroup, new ControlWrite("devices.deny", $"{(node.IsBlock ? 'b' : 'c')} {node.Major}:{node.Minor} rwm"));
        }
    }
}
