using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>The cgroups of a container, in either version: what it used, and whether the kernel killed in it.</summary>
internal sealed class CgroupStore(string containerId, Bundle bundle)
{
    private const double SharesPerCpu = 1024;

    private static readonly CgroupVersion Version = File.Exists(Top + "/cgroup.controllers") ? CgroupVersion.V2 : CgroupVersion.V1;
    private readonly CgroupMemory _memory = new(Version);

    private readonly string _path = new FileInfo(bundle.TeamCgroup).LinkTarget + OciSpecRules.CgroupOf(containerId);

    private const string Top = "/sys/fs/cgroup";

    public static CgroupVersion Here => Version;

    /// <summary>Whether some of the controllers are in a hierarchy of version 2 beside those of version 1.</summary>
    public static bool IsMixed => Version == CgroupVersion.V1 && File.Exists(Top + "/unified/cgroup.controllers") && File.ReadAllText(Top + "/unified/cgroup.controllers").Trim().Length > 0;

    /// <summary>Whether limits of swap can be set.</summary>
    public static bool CountsSwap => Version == CgroupVersion.V2 || File.Exists(Top + "/memory/memory.memsw.limit_in_bytes");

    public bool OomKilled => ControlText.Of(Text("memory", _memory.EventsFile), "oom_kill") > 0;

    public long? MemoryLimit => (long?)ControlText.Number(Text("memory", _memory.HardLimitFile));

    /// <exception cref="ContainerizerException">It has none any more.</exception>
    public ResourceStatistics Usage(double now)
    {
        if (!Directory.Exists(FolderOf("memory"))) throw new ContainerizerException($"container '{containerId}' has no cgroup: it is not there, or this machine was restarted after its end");
        var shares = Version == CgroupVersion.V1 ? ControlText.Number(Text("cpu", "cpu.shares")) : null;
        var known = new ResourceStatistics { Timestamp = now, CpusLimit = shares / SharesPerCpu, MemLimitBytes = ControlText.Number(Text("memory", _memory.HardLimitFile)) };
        var cpu = CgroupCpu.Usage(Version, Text("cpu", "cpu.stat"), Version == CgroupVersion.V1 ? Text("cpuacct", "cpuacct.stat") : null);
        var memory = _memory.Usage(ControlText.Number(Text("memory", _memory.UsageFile)), Text("memory", "memory.stat"));
        return known with
        {
            CpusUserTimeSecs = cpu.CpusUserTimeSecs,
            CpusSystemTimeSecs = cpu.CpusSystemTimeSecs,
            CpusNrPeriods = cpu.CpusNrPeriods,
            CpusNrThrottled = cpu.CpusNrThrottled,
            CpusThrottledTimeSecs = cpu.CpusThrottledTimeSecs,
            MemRssBytes = memory.MemRssBytes,
            MemFileBytes = memory.MemFileBytes,
            MemAnonBytes = memory.MemAnonBytes,
            MemMappedFileBytes = memory.MemMappedFileBytes,
            MemTotalBytes = memory.MemRssBytes,
            MemCacheBytes = memory.MemFileBytes,
            MemSwapBytes = memory.MemSwapBytes,
            MemUnevictableBytes = memory.MemUnevictableBytes,
        };
    }

    /// <summary>Writes the file itself, because crun 1.8 cannot write the value -1.</summary>
    public void RemoveCpuQuota()
    {
        var (file, none) = CgroupCpu.Quota(Version, double.PositiveInfinity)[^1];
        try
        {
            if (Text("cpu", file) is { } current && current.Trim() != none) File.WriteAllText(Path.Combine(FolderOf("cpu"), file), none);
        }
        catch (IOException e)
        {
            throw new ContainerizerException($"the CPU quota of container '{containerId}' cannot be removed: {e.Message}", e);
        }
    }

    /// <summary>On version 2, runtimes turn one CPU's shares into a weight as low as 39, where a plain task's CPU has 100.</summary>
    public void SetCpuWeight(long? shares)
    {
        if (Version != CgroupVersion.V2 || shares is null) return;
        var (file, weight) = CgroupCpu.Limits(Version, (long)(shares * 1000 / SharesPerCpu), quota: false)[0];
        try
        {
            File.WriteAllText(Path.Combine(FolderOf("cpu"), file), weight);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The container has ended already, or keeps the runtime's weight.
        }
    }

    private string FolderOf(string controller) => (Version == CgroupVersion.V1 ? $"{Top}/{controller}" : Top) + _path;

    private string? Text(string controller, string file)
    {
        try
        {
            return File.ReadAllText(Path.Combine(FolderOf(controller), file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
