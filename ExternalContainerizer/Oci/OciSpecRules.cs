using System.Collections.Immutable;
using MesosOrleans.ExternalContainerizer.Plans;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>What of this machine and of the image a configuration depends on.</summary>
internal sealed record OciSurroundings
{
    public required OciImageConfig Image { get; init; }

    /// <summary>The root filesystem.</summary>
    public required string Root { get; init; }

    public required OciUser User { get; init; }

    public string? Home { get; init; }

    /// <summary>See <see cref="NamespaceMounts.Sysfs"/>. Null outside a user namespace.</summary>
    public string? Sysfs { get; init; }

    /// <summary>New directories for volumes without a source, as many as there are.</summary>
    public required ImmutableArray<string> NewVolumes { get; init; }

    /// <summary>The container's own files for name resolution, each to be mounted writable under its own name in /etc.</summary>
    public required ImmutableArray<string> NameFiles { get; init; }

    /// <summary>The static init program of this machine, if the plan asks for one.</summary>
    public string? Init { get; init; }

    /// <summary>This program's file, if the container needs it and can run it.</summary>
    public string? Self { get; init; }

    /// <summary>Whether the kernel counts swap.</summary>
    public required bool CountsSwap { get; init; }

    /// <summary>Whether the kernel has namespaces of cgroups (since Linux 4.6).</summary>
    public required bool HidesCgroups { get; init; }

    /// <summary>The processors' <c>thermal_throttle</c> directories, which reveal the load of other containers.</summary>
    public ImmutableArray<string> ThermalCounters { get; init; } = [];
}

/// <summary>
/// A plan as config.json of the OCI runtime specification. Capabilities, masked paths and devices are those that Docker gives; without privileges beyond. The network is the
/// host's, none, or one that the agent has made.
/// </summary>
internal static class OciSpecRules
{
    private const string InitPath = "/dev/init";
    private const string Path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static readonly ImmutableArray<string> MaskedPaths =
    [
        "/proc/acpi", "/proc/asound", "/proc/interrupts", "/proc/kcore", "/proc/keys", "/proc/latency_stats", "/proc/timer_list",
        "/proc/timer_stats", "/proc/sched_debug", "/proc/scsi", "/sys/firmware", "/sys/devices/virtual/powercap",
    ];

    private static readonly ImmutableArray<string> ReadonlyPaths = ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"];

    private static readonly ImmutableArray<OciMount> Kernel =
    [
        new("/proc", "proc", "proc", ["nosuid", "noexec", "nodev"]),
        new("/dev", "tmpfs", "tmpfs", ["nosuid", "strictatime", "mode=755", "size=65536k"]),
        new("/dev/pts", "devpts", "devpts", ["nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", "gid=5"]),
        new("/dev/shm", "tmpfs", "shm", ["nosuid", "noexec", "nodev", "mode=1777", "size=65536k"]),
        new("/dev/mqueue", "mqueue", "mqueue", ["nosuid", "noexec", "nodev"]),
        new("/sys", "sysfs", "sysfs", ["nosuid", "noexec", "nodev", "ro"]),
        new("/sys/fs/cgroup", "cgroup", "cgroup", ["nosuid", "noexec", "nodev", "relatime", "ro"]),
    ];

    /// <summary>The container's cgroup, in each hierarchy at its top: nothing is left when the runtime has removed it.</summary>
    public static string CgroupOf(string containerId) => "/mesos-" + containerId;

    /// <exception cref="ContainerizerException">The plan wants what this backend does not have; the message names it.</exception>
    public static OciSpec Of(ContainerPlan plan, OciSurroundings around)
    {
        Refuse(plan);
        var command = ImageCommand.Of(plan, around.Image.Entrypoint ?? [], around.Image.Cmd ?? [], around.Image.WorkingDir);
        var (words, directory) = ChdirCommand.Wrap(plan, command, hasProgram: around.Self is not null);
        var capabilities = ContainerCapabilities.Of(plan.Docker);
        var held = around.User.Uid == 0 ? capabilities : [];
        var groups = plan.Ids?.InsideGroups() ?? [.. plan.Groups, .. plan.Devices.Groups];
        return new OciSpec
        {
            Root = new OciRoot(around.Root),
            Hostname = HostnameOf(plan),
            Annotations = plan.Request.IsPrivileged ? plan.Labels : ContainerLabels.AsAnnotations(plan.Labels),
            Hooks = plan.Devices.Hooks,
            Process = new OciProcess
            {
                User = around.User with { AdditionalGids = [.. around.User.AdditionalGids, .. groups] },
                Args = around.Init is null ? words : [InitPath, "--", .. words],
                Env = [.. Environment(plan, around).Select(variable => $"{variable.Key}={variable.Value}")],
                Cwd = directory,
                Rlimits = plan.Rlimits,
                OomScoreAdj = plan.OomScore,
                NoNewPrivileges = plan.GainsNoPrivileges || plan.IsConfined,
                Capabilities = new OciCapabilities(capabilities, held, held),
            },
            Mounts =
            [
                .. Kernel.Select(mount => Adapt(mount, plan, around)),
                .. around.Init is { } init ? [Bind(plan, init, InitPath, true)] : Array.Empty<OciMount>(),
                .. around.NameFiles.Select(file => Bind(plan, file, "/etc/" + System.IO.Path.GetFileName(file), false)),

                // A mount must come after the one that it lies in.
                .. Volumes(plan, around).Concat(plan.Tmpfs.Select(Tmpfs)).OrderBy(mount => Protocol.MountPaths.DepthOf(mount.Destination)),
                .. around.Self is { } self ? [Bind(plan, self, ChdirCommand.Program, true)] : Array.Empty<OciMount>(),
                .. plan.Devices.Mounts.Select(mount => new OciMount(mount.ContainerPath, mount.Type, mount.HostPath, mount.Options)),
            ],
            Linux = new OciLinux
            {
                HasSeccomp = !plan.Docker.SecurityOptions.Contains(DockerOnly.Unconfined),
                Ids = plan.Ids,
                CgroupsPath = plan.CgroupParent + CgroupOf(plan.Id),
                Resources = ResourcesOf(plan.Limits, around.CountsSwap, plan.CpuSet) with { Nodes = plan.Devices.Nodes },
                Namespaces =
                [
                    new("pid"), new("ipc"), new("uts"), new("mount"),
                    .. plan.Ids is null ? Array.Empty<OciNamespace>() : [new OciNamespace("user")],
                    .. around.HidesCgroups ? [new OciNamespace("cgroup")] : Array.Empty<OciNamespace>(),
                    .. plan.Network == "none" ? [new OciNamespace("network")] : Array.Empty<OciNamespace>(),
                    .. plan is { NetworkDirectory: { } network, Ids: null }
                        ? [new OciNamespace("network") { Path = $"{network}/{Protocol.ContainerNetworks.NamespaceFile}" }]
                        : Array.Empty<OciNamespace>(),
                ],
                MaskedPaths = [.. MaskedPaths, .. around.ThermalCounters],
                ReadonlyPaths = ReadonlyPaths,
            },
        };
    }

    private static OciResources ResourcesOf(ContainerLimits limits, bool countsSwap, string? cpuSet) => new()
    {
        Devices = [new OciDeviceRule(false, "rwm")],
        Cpu = limits.CpuShares is null && cpuSet is null
            ? null
            : new OciCpu(limits.CpuShares, limits.CpuQuotaMicroseconds, limits.CpuQuotaMicroseconds is null ? null : ContainerLimits.PeriodMicroseconds, cpuSet),
        Memory = limits.MemoryBytes is { } bytes ? new OciMemory(bytes, countsSwap ? bytes : null, limits.MemoryReservation) : null,
    };

    /// <summary>Throws if the plan needs Docker.</summary>
    public static void Refuse(ContainerPlan plan)
    {
        if (plan.Network is not (null or "host" or "none"))
            throw new ContainerizerException(
                $"the network '{plan.Network}' needs the Docker backend, or an agent with --image_providers=docker and docker.network");
        if (plan.Ports.Length > 0) throw new ContainerizerException("the OCI backend maps no ports for '--publish'; use port_mappings");
        if (plan is { NetworkDirectory: not null, Network: "none" })
            throw new ContainerizerException("container option '--network none' contradicts network_infos; remove one of them");
        if (plan.Privileged) throw new ContainerizerException("the OCI backend starts no privileged containers");
        if (plan.Ids is not null && ContainerCapabilities.Validate(plan.Docker) is { } excess) throw new ContainerizerException(excess);

        var forEngine = plan.Ids is null ? plan.Docker : plan.Docker with { CapAdd = [], CapDrop = [] };
        if (forEngine.Any is { } option)
            throw new ContainerizerException($"container option '--{option}' needs the Docker backend; remove it, or use Docker");
    }

    public static string HostnameOf(ContainerPlan plan) => plan.Hostname ?? (plan.Id.Length > 12 ? plan.Id[..12] : plan.Id);

    private static OciMount Tmpfs(KeyValuePair<string, string> mount) =>
        new(mount.Key, "tmpfs", "tmpfs", ["noexec", "nosuid", "nodev", .. mount.Value.Split(',', StringSplitOptions.RemoveEmptyEntries)]);

    private static ImmutableSortedDictionary<string, string> Environment(ContainerPlan plan, OciSurroundings around)
    {
        var variables = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        variables["PATH"] = Path;
        variables["HOSTNAME"] = HostnameOf(plan);
        if (around.Home is { Length: > 0 } home) variables["HOME"] = home;
        foreach (var variable in around.Image.Env ?? [])
        {
            if (variable.Split('=', 2) is [var name, var value]) variables[name] = value;
        }

        foreach (var (name, value) in plan.Environment) variables[name] = value;
        return variables.ToImmutable();
    }

    private static IEnumerable<OciMount> Volumes(ContainerPlan plan, OciSurroundings around)
    {
        var added = 0;
        foreach (var volume in plan.Volumes)
        {
            yield return Bind(plan, volume.Source ?? around.NewVolumes[added++], volume.Target, volume.IsReadOnly);
        }
    }

    /// <summary>
    /// A user namespace locks the flags of its mounts, so a runtime's remount would fail there. A read-only volume is staged read-only,
    /// and the namespace has no right to write the machine's programs.
    /// </summary>
    private static OciMount Bind(ContainerPlan plan, string source, string target, bool isReadOnly) =>
        new(target, "bind", source, plan.Ids is null ? ["rbind", isReadOnly ? "ro" : "rw"] : ["rbind"]);

    private static OciMount Adapt(OciMount mount, ContainerPlan plan, OciSurroundings around) => mount.Source switch
    {
        "shm" when plan.ShmBytes is { } size => mount with { Options = [.. mount.Options[..^1], $"size={size}"] },
        "sysfs" when around.Sysfs is { } sysfs && plan.Network != "none" => Bind(plan, sysfs, mount.Destination, isReadOnly: true),
        _ => mount,
    };
}
