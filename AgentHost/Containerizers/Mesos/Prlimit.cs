using System.Collections.Immutable;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>
/// Applies rlimits with prlimit(1) in two steps. Hard limits are raised for the launcher, while it has the agent's rights. The exact
/// limits are set for the command alone, because low ones would break the launcher.
/// </summary>
internal static class Prlimit
{
    private const string Program = "/usr/bin/prlimit";
    private const int SysResourceCapability = 24, NotPermitted = 1;

    /// <summary>The words to put before the launcher's command line.</summary>
    public static string[] BeforeLauncher(ImmutableArray<Rlimit> limits)
    {
        var raised = limits.RemoveAll(limit => limit.Hard <= Native.HardLimit(limit.Number));
        if (raised.IsEmpty) return [];
        if (raised.FirstOrDefault(limit => !CanRaise(limit)) is { } refused)
            throw new LaunchFailedException($"cannot raise the rlimit {refused.Name} to {Rlimit.Format(refused.Hard)}", NotPermitted);
        return [Program, .. raised.Select(limit => $"--{limit.Name}=:{Rlimit.Format(limit.Hard)}"), "--"];
    }

    /// <summary>The words to put before the command.</summary>
    public static string[] BeforeCommand(ImmutableArray<Rlimit> limits) => limits.IsEmpty
        ? []
        : [Program, .. limits.Select(limit => $"--{limit.Name}={Rlimit.Format(limit.Soft)}:{Rlimit.Format(limit.Hard)}"), "--"];

    // The launcher has no standard error, so prlimit's own complaint would be lost.
    private static bool CanRaise(Rlimit limit)
    {
        var line = File.ReadLines("/proc/self/status").First(line => line.StartsWith("CapEff:", StringComparison.Ordinal));
        return ((Convert.ToUInt64(line.Split('\t')[1], 16) >> SysResourceCapability) & 1) == 1
            && (limit.Name != "nofile" || limit.Hard <= Cgroups.ControlText.Number(File.ReadAllText("/proc/sys/fs/nr_open")));
    }
}
