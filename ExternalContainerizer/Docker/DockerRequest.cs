using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.ExternalContainerizer.Plans;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>
/// A plan in Docker's words. What runs is started by this program itself, mounted into the container, which opens the sandbox's <c>stdout</c> and <c>stderr</c> and then becomes the command
/// (<see cref="Host.EnterProgram"/>): so the outputs arrive in the sandbox by the kernel alone, whoever of agent, engine and this program is restarted meanwhile, and
/// Docker keeps no log. Where this program cannot run inside of an image (it needs a C library there), the image's shell does it.
/// </summary>
internal static class DockerRequest
{
    /// <summary>Where this program is in the container.</summary>
    public const string Entry = ChdirCommand.Program;

    private const string ByShell = "out=$1 err=$2; shift 2; exec \"$@\" >>\"$out\" 2>>\"$err\"";

    /// <summary>The container's name for the engine and for people.</summary>
    public static string NameOf(string containerId) => "mesos-" + containerId;

    /// <param name="plan">What shall be.</param>
    /// <param name="image">What the image says.</param>
    /// <param name="self">This program's file, if it can run inside; null for the shell.</param>
    /// <exception cref="ContainerizerException">There is nothing to run, or something that Docker does not have.</exception>
    public static CreateRequest Of(ContainerPlan plan, ImageConfig image, string? self)
    {
        if (plan.NetworkDirectory is not null)
            throw new ContainerizerException("Docker's engine cannot join a CNI network; use the OCI backend, or the host's network");
        var command = ImageCommand.Of(plan, image.Entrypoint ?? [], image.Cmd ?? [], image.WorkingDir);
        var (words, directory) = ChdirCommand.Wrap(plan, command, hasProgram: self is not null);
        var isAttached = IsAttached(plan, self);
        var ports = plan.Ports.Length > 0 || plan.Network is "host" or "none" ? plan.Ports : Paired(plan.OwnPorts, image);
        ImmutableArray<string> entry = self is null ? ["/bin/sh", "-c", ByShell, "enter"] : [Entry, Host.EnterProgram.Command];
        var asMounts = plan.Volumes.RemoveAll(volume => !NeedsMountsField(volume));
        ImmutableArray<HostMount> mounts =
        [
            .. asMounts.Select(volume => new HostMount("bind", volume.Source!, volume.Target, volume.IsReadOnly)),
            .. plan.Docker.Volumes.Select(volume => MountOf(volume, plan.Docker.VolumeDriver)),
            .. plan.Devices.Mounts.Select(one => new HostMount(
                one.Type, one.Type == "bind" ? one.HostPath : "", one.ContainerPath, one.Options.Contains("ro"))),
        ];
        ImmutableArray<Device> devices =
        [
            .. plan.Docker.Devices.Select(DeviceOf),
            .. plan.Devices.Nodes.Select(node => new Device(node.HostPath, node.Path, node.Permissions)),
        ];
        return new CreateRequest
        {
            Image = plan.Image.Reference
                ?? throw new ContainerizerException($"image '{plan.Image.Text}': Docker takes names only, such as docker:///ubuntu:14.04; use --backend=oci for folders"),
            Entrypoint = isAttached
                ? [words[0]]
                : [.. entry, $"{ContainerPlan.Sandbox}/{plan.Stdout}", $"{ContainerPlan.Sandbox}/{plan.Stderr}"],
            Cmd = isAttached ? words[1..] : words,
            Env = [.. plan.Environment.Select(variable => $"{variable.Key}={variable.Value}")],
            User = plan.User,
            WorkingDir = directory,
            StopSignal = plan.StopSignal,
            Hostname = plan.Hostname,
            Labels = plan.Labels,
            Volumes = Set(plan.Volumes.Where(volume => volume.Source is null).Select(volume => volume.Target)),
            ExposedPorts = Set(ports.Select(KeyOf).Concat(plan.Docker.Expose)),
            HostConfig = LimitsOf(plan.Limits) with
            {
                Binds =
                [
                    .. plan.Volumes.RemoveRange(asMounts).Where(volume => volume.Source is not null)
                        .Select(volume => $"{volume.Source}:{volume.Target}:{(volume.IsReadOnly ? "ro" : "rw")}"),
                    .. self is null ? [] : new[] { $"{self}:{Entry}:ro" },
                ],
                Mounts = mounts.IsEmpty ? null : mounts,
                VolumeDriver = plan.Docker.VolumeDriver,
                Tmpfs = plan.Tmpfs.IsEmpty ? null : plan.Tmpfs,
                ShmSize = plan.ShmBytes,
                Init = plan.Init,
                OomScoreAdj = plan.OomScore,
                PidsLimit = plan.MaxProcesses,
                Ulimits = plan.Rlimits.IsEmpty
                    ? null
                    : [.. plan.Rlimits.Select(limit => unchecked(new Ulimit(limit.Name, (long)limit.Soft, (long)limit.Hard)))],
                NetworkMode = plan.Network,
                PortBindings = ports.Length == 0 ? null : ports.GroupBy(KeyOf).ToImmutableSortedDictionary(
                    port => port.Key, port => port.Select(p => new PortBinding(p.HostAddress, Text(p.HostPort))).ToImmutableArray(), StringComparer.Ordinal),
                Privileged = plan.Privileged ? true : null,
                CpusetCpus = plan.CpuSet,
                LogConfig = plan.Docker.IsLogged ? new(plan.Docker.LogDriver ?? "", plan.Docker.LogOptions) : new("none"),
                CapAdd = Given(AddedCapabilities(plan)),
                CapDrop = Given(plan.GainsNoPrivileges ? ["ALL"] : plan.Docker.CapDrop),
                Devices = devices.IsEmpty ? null : devices,
                GroupAdd = Given([.. plan.Groups.Union(plan.Devices.Groups).Select(group => $"{group}")]),
                Dns = Given(plan.Docker.Dns),
                DnsSearch = Given(plan.Docker.DnsSearch),
                ExtraHosts = Given(plan.Docker.ExtraHosts),
                Links = Given(plan.Docker.Links),
                VolumesFrom = Given(plan.Docker.VolumesFrom),
                SecurityOpt = plan.GainsNoPrivileges || plan.IsConfined
                    ? [.. plan.Docker.SecurityOptions, "no-new-privileges"]
                    : Given(plan.Docker.SecurityOptions),
            },
        };
    }

    /// <summary>Limits alone, as for an update. No memory is swapped: the limit is what the task was given.</summary>
    public static HostConfig LimitsOf(ContainerLimits limits) => new()
    {
        CpuShares = limits.CpuShares,
        CpuPeriod = limits.CpuQuotaMicroseconds is null ? null : ContainerLimits.PeriodMicroseconds,
        CpuQuota = limits.CpuQuotaMicroseconds,
        Memory = limits.MemoryBytes,
        MemoryReservation = limits.MemoryReservation,
        MemorySwap = limits.MemoryBytes,
    };

    /// <summary>
    /// True if the output goes through the engine (<see cref="AttachedOutput"/>): for a log driver, and when only a shell could redirect
    /// it and the image may have none.
    /// </summary>
    public static bool IsAttached(ContainerPlan plan, string? self) =>
        plan.Docker.IsLogged || (self is null && plan.Entrypoint is not ["/bin/sh", ..]);

    /// <summary>
    /// The engine lets a program's file capabilities take effect despite no-new-privileges, so a member's container drops them all. One
    /// stays, because the kernel would refuse to start the many web servers that carry it.
    /// </summary>
    private static ImmutableArray<string> AddedCapabilities(ContainerPlan plan)
    {
        const string LowPorts = "NET_BIND_SERVICE";
        var isDropped = plan.Docker.CapDrop.Any(name => name.ToUpperInvariant() is "ALL" or LowPorts or $"CAP_{LowPorts}");
        return plan.GainsNoPrivileges && !isDropped ? plan.Docker.CapAdd.Add(LowPorts) : plan.Docker.CapAdd;
    }

    /// <summary>The field <c>Binds</c> cannot hold a colon, and creates a source that the engine does not see.</summary>
    private static bool NeedsMountsField(VolumeMount volume) =>
        volume.Source is { } source && (volume.IsStaged || (source + volume.Target).Contains(':', StringComparison.Ordinal));

    private static HostMount MountOf(NamedVolume volume, string? defaultDriver)
    {
        var options = volume.Options.Aggregate(
            ImmutableSortedDictionary<string, string>.Empty, (all, option) => all.SetItem(option.Key, option.Value));
        var driver = new DriverConfig(volume.Driver ?? defaultDriver, options);
        return new HostMount("volume", volume.Name, volume.Target, volume.IsReadOnly, new VolumeOptions(driver));
    }

    /// <summary>The image's ports get the task's, one by one, as the programs of Mesos 0.19 did it.</summary>
    private static ImmutableArray<PublishedPort> Paired(ImmutableArray<int> own, ImageConfig image) =>
    [
        .. (image.ExposedPorts?.Keys ?? []).Select(text => text.Split('/')).OrderBy(port => int.Parse(port[0], CultureInfo.InvariantCulture)).Zip(own)
            .Select(pair => new PublishedPort(pair.Second, int.Parse(pair.First[0], CultureInfo.InvariantCulture), pair.First.Length > 1 ? pair.First[1] : "tcp")),
    ];

    private static Device DeviceOf(string text) => text.Split(':') switch
    {
        [var path] => new Device(path, path, "rwm"),
        [var path, var inside] => new Device(path, inside, "rwm"),
        [var path, var inside, var permissions] => new Device(path, inside, permissions),
        _ => throw new ContainerizerException($"container option '--device {text}': expected /dev/NAME:/dev/NAME:rwm"),
    };

    private static string KeyOf(PublishedPort port) => $"{Text(port.ContainerPort)}/{port.Protocol}";

    private static ImmutableSortedDictionary<string, NoValue>? Set(IEnumerable<string> keys)
    {
        var set = keys.Distinct().ToImmutableSortedDictionary(key => key, _ => new NoValue(), StringComparer.Ordinal);
        return set.IsEmpty ? null : set;
    }

    private static ImmutableArray<string>? Given(ImmutableArray<string> values) => values.Length == 0 ? null : values;

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
