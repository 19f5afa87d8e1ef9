using System.Collections.Immutable;

namespace MesosOrleans.Flags;

/// <summary>The agent's flags about containers: what isolates them, and with what of the kernel's.</summary>
public static class IsolationFlags
{
    /// <summary>The isolators, in the given order; <c>process</c> and <c>cgroups</c> are Mesos's old words for two each.</summary>
    public static readonly Flag<ImmutableArray<string>> Isolation = Flag.Of(
        "isolation",
        FlagKinds.Choices(
        [
            "posix/cpu", "posix/mem", "posix/disk", "cgroups/cpu", "cgroups/mem", "namespaces/pid", "filesystem/shared", "external",
            GpuFlags.Isolator,
            .. MesosIsolator.All.SelectMany(row => row.Names),
        ]),
        "posix/cpu,posix/mem",
        "Comma-separated isolators; all but the posix ones need root. Or 'external' alone, to run all containers with "
        + "--containerizer_path.");

    /// <summary>Below it each controller of version 1 is mounted, or version 2 is mounted there itself.</summary>
    public static readonly Flag<string> CgroupsHierarchy = Flag.Of("cgroups_hierarchy", FlagKinds.Path, "/sys/fs/cgroup",
        "Mount point of cgroup v2, or parent directory of the v1 controllers. The agent mounts missing v1 controllers.");

    /// <summary>The agent's cgroup in each hierarchy.</summary>
    public static readonly Flag<string> CgroupsRoot = Flag.Of("cgroups_root", FlagKinds.Word, "mesos",
        "Parent cgroup of all containers. Each agent on a machine needs its own, which --enforce_limits chooses by default.");

    /// <summary>Whether cpus are a limit too.</summary>
    public static readonly Flag<bool> CgroupsEnableCfs = Flag.Bool("cgroups_enable_cfs", false,
        "Enforces cpus as a hard limit, even when CPUs are idle.");

    /// <summary>Ignored, as in Mesos.</summary>
    public static readonly Flag<string?> CgroupsSubsystems = Flag.Text("cgroups_subsystems", "Ignored; accepted for compatibility.");

    /// <summary>Controllers that the agent puts itself under; default if absent.</summary>
    public static readonly Flag<ImmutableArray<string>?> SlaveSubsystems = Flag.OptionalValue("slave_subsystems",
        FlagKinds.Choices("cpu", "cpuacct", "memory", "blkio", "pids"),
        "Cgroup controllers for the agent process itself, which joins 'slave' under --cgroups_root.");

    /// <summary>How often <c>posix/disk</c> looks.</summary>
    public static readonly Flag<TimeSpan> ContainerDiskWatchInterval = Flag.Duration("container_disk_watch_interval", "15secs",
        "Time between sandbox size checks by posix/disk, and of teams' tasks.", min: TimeSpan.FromMilliseconds(10));

    /// <summary>Whether <c>posix/disk</c> limits.</summary>
    public static readonly Flag<bool> EnforceContainerDiskQuota = Flag.Bool("enforce_container_disk_quota", false,
        "Kills a container whose sandbox exceeds its disk resource. Needs posix/disk.");

    /// <summary>How old what is said of the use of containers may be.</summary>
    public static readonly Flag<TimeSpan> ResourceMonitoringInterval = Flag.Duration("resource_monitoring_interval", "1secs",
        "Minimum time between samples of container usage. Samples are taken only on request.");

    internal static readonly Flag<bool> EnforceLimits = Flag.Bool("enforce_limits", false,
        "Adds cgroups/cpu and cgroups/mem where the agent can use them, unless --isolation names their posix twins. "
        + "An agent that has joined takes the default from its cluster.");

    internal static readonly Flag<int?> MaxTeamProcesses = Flag.OptionalValue("max_team_processes", FlagKinds.Integer(16, 1 << 22, 4096),
        "Processes and threads that one team may have on this agent. Defaults to a quarter of the machine's.");

    internal static readonly Flag<bool> CgroupsLimitSwap = Flag.Bool("cgroups_limit_swap", false,
        "Makes the limit of cgroups/mem cover memory and swap together.");

    internal static readonly Flag<string> Launcher = Flag.Choice("launcher", "posix",
        "How the agent tracks a task's processes. 'linux' adds a freezer cgroup, as the cgroup isolators do, and needs root.",
        "posix", "linux");

    /// <summary>All of them.</summary>
    public static readonly ImmutableArray<Flag> All =
    [
        Isolation, CgroupsHierarchy, CgroupsRoot, CgroupsEnableCfs, CgroupsSubsystems, SlaveSubsystems, ContainerDiskWatchInterval,
        EnforceContainerDiskQuota, ResourceMonitoringInterval, CgroupsLimitSwap, Launcher, EnforceLimits, MaxTeamProcesses,
    ];
}
