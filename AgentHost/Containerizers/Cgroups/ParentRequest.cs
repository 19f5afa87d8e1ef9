using System.Globalization;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>
/// Keeps one control file of the agent's root cgroup at the sum of its containers' values. The kernel applies CPU weights and memory
/// protection level by level, so a container's request counts outside the root only as far as the root has it too.
/// </summary>
internal sealed class ParentRequest(string root, string file, ulong min, ulong max)
{
    private readonly Dictionary<string, ulong> _requests = [];
    private readonly Lock _gate = new();
    private ulong _sum;
    private ulong? _written;

    /// <summary>The root keeps at least the kernel's default, because the launchers and perhaps the agent run in it too.</summary>
    public static ParentRequest OfCpu(CgroupLayout layout) => layout.Version == CgroupVersion.V1
        ? new(layout.RootOf("cpu"), "cpu.shares", 1024, 262_144)
        : new(layout.RootOf("cpu"), "cpu.weight", 100, 10_000);

    /// <summary>Version 1 needs none, because its root has no soft limit.</summary>
    public static ParentRequest? OfMemory(CgroupLayout layout) =>
        layout.Version == CgroupVersion.V1 ? null : new(layout.RootOf("memory"), "memory.low", 0, CgroupMemory.Unlimited);

    /// <summary>Takes a container's value from the kernel. A cgroup that is gone counts as 0.</summary>
    public void Refresh(string cgroup)
    {
        lock (_gate)
        {
            _sum -= _requests.Remove(cgroup, out var former) ? former : 0;
            if (ControlText.Number(CgroupStore.Read(cgroup, file)) is { } request) _sum += _requests[cgroup] = request;
            var wanted = Math.Clamp(_sum, min, max);

            // A delegated root may refuse the write. That must not fail a task, whose own limits still hold.
            if (wanted != _written && ControlFileStore.Write($"{root}/{file}", wanted.ToString(CultureInfo.InvariantCulture)) is null)
                _written = wanted;
        }
    }
}
