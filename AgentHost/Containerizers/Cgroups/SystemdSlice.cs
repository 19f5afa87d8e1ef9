using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>
/// When a service stops, systemd by default kills every process in its cgroup. A command that must outlive the agent therefore starts
/// in another cgroup, together with its launcher (Mesos 1.11 <c>src/linux/systemd.cpp</c>).
/// </summary>
/// <param name="hierarchies">The mount points of the hierarchies in which systemd tracks processes.</param>
/// <param name="log">Gets a warning if the slice cannot be made.</param>
internal sealed partial class SystemdSlice(ImmutableArray<string> hierarchies, ILogger log)
{
    public const string Name = "mesos_executors.slice";

    private int _hasWarned;

    public static SystemdSlice Open(FlagValues flags, ILogger log)
    {
        if (!flags.Get(AgentFlags.SystemdEnableSupport)) return new([], log);
        var found = Environment.IsPrivilegedProcess && Directory.Exists(flags.Get(AgentFlags.SystemdRuntimeDirectory))
            ? FindHierarchies(
                File.ReadAllText("/proc/self/cgroup"), CgroupMounts.Parse(File.ReadAllText("/proc/self/mountinfo")),
                flags.Get(IsolationFlags.CgroupsHierarchy))
            : [];
        if (found.IsEmpty && flags.IsGiven(AgentFlags.SystemdEnableSupport)) LogNoEffect(log, "the agent is not a systemd service of root");
        return new(found, log);
    }

    /// <summary>Returns none unless the text of <c>/proc/self/cgroup</c> shows a service.</summary>
    public static ImmutableArray<string> FindHierarchies(string ownCgroups, CgroupMounts mounts, string root) =>
        ownCgroups.Contains(".service\n", StringComparison.Ordinal)
            ? [.. new[] { root, $"{root}/unified", $"{root}/systemd" }
                .Where(point => mounts.VersionAt(point) == CgroupVersion.V2 || mounts.Has(point, "name=systemd"))]
            : [];

    /// <summary>Adds the slice in each hierarchy in which no isolator takes the command out of the service already.</summary>
    public LaunchIsolation AddTo(LaunchIsolation isolation)
    {
        foreach (var hierarchy in hierarchies)
        {
            if (isolation.Cgroups.Any(cgroup => cgroup.Directory.StartsWith(hierarchy + "/", StringComparison.Ordinal))) continue;
            var slice = Path.Combine(hierarchy, Name);
            try
            {
                // systemd may have removed the slice while it was empty.
                CgroupStore.Create(slice);
                isolation = isolation with { Cgroups = isolation.Cgroups.Add(new CgroupMembership(slice, slice)) };
            }
            catch (IsolatorException e)
            {
                if (Interlocked.Exchange(ref _hasWarned, 1) == 0) LogNoEffect(log, e.Message);
            }
        }

        return isolation;
    }

    [LoggerMessage(470, LogLevel.Warning, "--systemd_enable_support has no effect: {Reason}")]
    private static partial void LogNoEffect(ILogger log, string reason);
}
