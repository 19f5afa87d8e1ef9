using MesosOrleans.AgentHost.Containerizers.Mesos;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>
/// Hands the memory cgroup of a short container on to the next one, under that one's name. Making and removing it costs the kernel more than all else that isolates a container, and
/// as much as the start of a shell. Safe for several threads.
/// </summary>
internal sealed class SpareCgroupsService(CgroupLayout layout, TimeProvider time) : IDisposable
{
    /// <summary>The next container finds what is left among its usage. The kernel charges a quarter of this in advance for each processor, and frees its own structures late.</summary>
    private const ulong LeftBytesMax = 1024 * 1024;

    private readonly SparesService<string> _spares = new(time, Discard);
    private readonly CgroupMemory _memory = new(layout.Version);

    // Version 2 renames no cgroup. Where the hierarchy counts processor time too, that could not begin at zero again.
    private readonly bool _isPossible = layout.Version == CgroupVersion.V1
        && CgroupStore.Read(layout.RootOf("memory"), "cpu.stat") is null && CgroupStore.Read(layout.RootOf("memory"), "cpuacct.stat") is null;

    /// <summary>Puts a spare one at this path, if there is any; its limits are still to be set.</summary>
    /// <returns>To be called when the container has ended: takes its cgroup away if that is as good as new and likely to be wanted.</returns>
    public Action Take(string cgroup)
    {
        if (_spares.Take(_ => true, out var turn) is { } spare && !CgroupStore.Rename(spare, cgroup)) Discard(spare);
        return () =>
        {
            var name = Path.Combine(layout.RootOf("memory"), $"spare-{turn.Number}");
            if (_isPossible && _spares.IsWanted(turn) && Renew(cgroup) && CgroupStore.Rename(cgroup, name)) _spares.Keep(name);
        };
    }

    public void Dispose() => _spares.Dispose();

    /// <summary>It is empty, so there is nothing to wait for.</summary>
    private static void Discard(string spare) => _ = CgroupStore.Destroy(spare, spare);

    /// <summary>The kernel lets the peak begin anew, and not the count of its kills. A limit of memory with swap, which is not ours, would bound the next one's.</summary>
    private bool Renew(string cgroup) =>
        ControlText.Number(CgroupStore.Read(cgroup, _memory.UsageFile)) <= LeftBytesMax
        && CgroupStore.Read(cgroup, _memory.EventsFile) is var events && ControlText.Of(events, "oom_kill") == 0 && ControlText.Of(events, "oom_kill_disable") == 0
        && ControlText.Number(CgroupStore.Read(cgroup, "memory.memsw.limit_in_bytes")) is null or > long.MaxValue / 2
        && CgroupStore.IsEmpty(cgroup)
        && ControlFileStore.Write(Path.Combine(cgroup, _memory.PeakFile), "0") is null;
}
