namespace MesosOrleans.Flags;

/// <summary>Names that Mesos takes in <c>--isolation</c>, and the isolators of ours that they select.</summary>
internal sealed record MesosIsolator(string[] Names, FlagSupport Support, string Reason, params string[] Ours)
{
    public static readonly IReadOnlyList<MesosIsolator> All =
    [
        new(["process"], FlagSupport.Honoured, "", "posix/cpu", "posix/mem"),
        new(["cgroups"], FlagSupport.Honoured, "", "cgroups/cpu", "cgroups/mem"),
        new(["disk/du"], FlagSupport.Honoured, "", "posix/disk"),
        new(["filesystem/linux", "volume/csi", "volume/host_path", "volume/sandbox_path"], FlagSupport.Honoured, "", "filesystem/shared"),
        new(["filesystem/posix", "environment_secret", "network/cni", "posix/rlimits"], FlagSupport.Honoured, "always on"),
        new(["cgroups/all"], FlagSupport.Accepted, "only CPU and memory are isolated", "cgroups/cpu", "cgroups/mem"),
        new(["docker/runtime"], FlagSupport.Accepted, "an image's configuration always applies"),
        new(
            [
                "cgroups/blkio", "cgroups/cpuset", "cgroups/hugetlb", "cgroups/net_cls", "cgroups/net_prio", "cgroups/perf_event",
                "cgroups/pids",
            ],
            FlagSupport.Accepted, "tasks get no cgroup of this controller, in which Mesos sets no limit"),
        new(["appc/runtime", "docker/volume", "volume/image", "volume/secret"],
            FlagSupport.Accepted, "the agent lacks this isolator, which only affects tasks that ask for it"),
        new(["disk/xfs"], FlagSupport.Refused, "there are no XFS quotas; use disk/du with --enforce_container_disk_quota"),
        new(["cgroups/devices"], FlagSupport.Accepted, "it needs gpu/nvidia, and then denies tasks no devices but other tasks' GPUs"),
        new(
            [
                "linux/capabilities", "linux/devices", "linux/nnp", "linux/seccomp", "namespaces/ipc",
                "network/port_mapping", "network/ports",
            ],
            FlagSupport.Refused, "tasks would run without this confinement; run them in Docker containers"),
    ];

    public static MesosIsolator? Find(string name) => All.FirstOrDefault(row => row.Names.Contains(name));
}
