using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>
/// The options of <c>docker run</c> that the containers of Mesos 0.19 were described with: words as the programs of that time put before the image's name, or the
/// key and value of a parameter of later versions. What would take the container out of the agent's hands, or contradict the task's resources, is refused; so is what is unknown.
/// </summary>
internal static class RunOptions
{
    private sealed record Option(string Name, Func<ContainerPlan, string, ContainerPlan> Apply);

    private static readonly ImmutableArray<Option> Known =
    [
        new("volume", WithVolume),
        new("volume-driver", (plan, value) => plan with { Docker = plan.Docker with { VolumeDriver = value } }),
        new("tmpfs", WithTmpfs),
        new("shm-size", (plan, value) => plan with { ShmBytes = BytesOf(value) }),
        new("ulimit", (plan, value) =>
            plan with { Rlimits = [.. plan.Rlimits.Prepend(Rlimit.Parse(value)).DistinctBy(limit => limit.Name)] }),
        new("init", (plan, value) => plan with { Init = SwitchOf(value) }),
        new("stop-signal", (plan, value) => plan with { StopSignal = value }),
        new("log-driver", (plan, value) => plan with { Docker = plan.Docker with { LogDriver = value } }),
        new("log-opt", (plan, value) =>
            plan with { Docker = plan.Docker with { LogOptions = WithVariable(plan.Docker.LogOptions, value) } }),
        new("publish", (plan, value) => plan with { Ports = plan.Ports.Add(PortOf(value)) }),
        new("expose", (plan, value) => plan with { Docker = plan.Docker with { Expose = plan.Docker.Expose.AddRange(ExposedBy(value)) } }),
        new("env", (plan, value) => plan with { Environment = WithVariable(plan.Environment, value) }),
        new("env-file", (plan, value) => plan with { EnvironmentFiles = plan.EnvironmentFiles.Add(value) }),
        new("user", (plan, value) => plan with { User = value }),
        new("workdir", (plan, value) => plan with { WorkingDirectory = value }),
        new("network", (plan, value) => plan with { Network = value }),
        new("hostname", (plan, value) => plan with { Hostname = value }),
        new("entrypoint", (plan, value) => plan with { Entrypoint = value.Length == 0 ? [] : [value] }),
        new("privileged", (plan, value) => plan with { Privileged = value == "true" }),
        new("cpuset-cpus", (plan, value) => plan with { CpuSet = value }),
        new("cap-add", (plan, value) => plan with { Docker = plan.Docker with { CapAdd = plan.Docker.CapAdd.Add(value) } }),
        new("cap-drop", (plan, value) => plan with { Docker = plan.Docker with { CapDrop = plan.Docker.CapDrop.Add(value) } }),
        new("device", (plan, value) => plan with { Docker = plan.Docker with { Devices = plan.Docker.Devices.Add(value) } }),
        new("dns", (plan, value) => plan with { Docker = plan.Docker with { Dns = plan.Docker.Dns.Add(value) } }),
        new("dns-search", (plan, value) => plan with { Docker = plan.Docker with { DnsSearch = plan.Docker.DnsSearch.Add(value) } }),
        new("add-host", (plan, value) => plan with { Docker = plan.Docker with { ExtraHosts = plan.Docker.ExtraHosts.Add(value) } }),
        new("link", (plan, value) => plan with { Docker = plan.Docker with { Links = plan.Docker.Links.Add(value) } }),
        new("volumes-from", (plan, value) => plan with { Docker = plan.Docker with { VolumesFrom = plan.Docker.VolumesFrom.Add(value) } }),
        new("security-opt", WithSecurityOption),
        new("label", (plan, value) => plan with { Labels = WithLabel(plan.Labels, value) }),
    ];

    // Option by option, why not.
    private static readonly ImmutableArray<(string Reason, ImmutableArray<string> Names)> Refused =
    [
        ("set the task's resources instead", ["memory", "m", "memory-swap", "cpu-shares", "c", "cpu-quota", "cpu-period", "cpus"]),
        ("the agent manages the container; remove it", ["rm", "restart", "detach", "d", "name", "cidfile", "cgroup-parent"]),
        ("a task has no terminal and no input", ["tty", "t", "interactive", "i", "attach", "a", "sig-proxy", "detach-keys"]),
        ("only the task's own ports may be used", ["publish-all", "P"]),
    ];

    // Other options, such as bind, would make the mount something else than a tmpfs.
    private static readonly ImmutableArray<string> TmpfsOptions =
        ["size", "mode", "uid", "gid", "nr_inodes", "rw", "ro", "exec", "noexec", "suid", "nosuid", "dev", "nodev", "noatime", "relatime"];

    /// <summary>The long names of all options that a backend honours.</summary>
    public static IEnumerable<string> Names => Known.Select(option => option.Name);

    /// <summary>The plan with the options of a command line over it.</summary>
    /// <exception cref="ContainerizerException">One is unknown, refused or malformed; the message names it.</exception>
    public static ContainerPlan Apply(ContainerPlan plan, IReadOnlyList<string> words)
    {
        foreach (var (word, name, value) in ContainerParameters.Read(words))
        {
            if (word is not ['-', _, ..]) throw Bad(word, "expected an option of docker run, which begins with -");

            var option = Find(name, word);
            plan = Apply(plan, option, word, value ?? throw Bad(word, "it needs a value"));
        }

        return plan;
    }

    /// <summary>The plan with one parameter over it, as <c>--key=value</c>.</summary>
    /// <exception cref="ContainerizerException">It is unknown, refused or malformed; the message names it.</exception>
    public static ContainerPlan Apply(ContainerPlan plan, string key, string value) =>
        Apply(plan, Find(ContainerParameters.LongNameOf(key), key), key, value);

    private static ContainerPlan Apply(ContainerPlan plan, Option option, string word, string value)
    {
        try
        {
            return option.Apply(plan, value);
        }
        catch (FormatException e)
        {
            throw Bad($"{word} {value}", e.Message);
        }
    }

    private static Option Find(string name, string word)
    {
        foreach (var (reason, names) in Refused)
        {
            if (names.Contains(name)) throw Bad(word, reason);
        }

        foreach (var option in Known)
        {
            if (option.Name == name) return option;
        }

        throw Bad(word, $"known are {string.Join(", ", Known.Select(option => "--" + option.Name))}");
    }

    private static ContainerPlan WithVolume(ContainerPlan plan, string text) =>
        text.Split(':') is [var name, ['/', ..] target, .. var mode] && NamedVolume.IsName(name) && mode is [] or ["rw" or "ro"]
            ? plan with { Docker = plan.Docker with { Volumes = plan.Docker.Volumes.Add(new NamedVolume(name, target, mode is ["ro"])) } }
            : plan with { Volumes = plan.Volumes.Add(VolumeOf(text)) };

    private static ContainerPlan WithSecurityOption(ContainerPlan plan, string option) =>
        option is "no-new-privileges" or "no-new-privileges:true" or "no-new-privileges=true"
            ? plan with { IsConfined = true }
            : plan with { Docker = plan.Docker with { SecurityOptions = plan.Docker.SecurityOptions.Add(option) } };

    private static ContainerPlan WithTmpfs(ContainerPlan plan, string text)
    {
        var (path, options) = text.Split(':', 2) is [var before, var after] ? (before, after) : (text, "");
        return path.StartsWith('/') && (options.Length == 0 || options.Split(',').All(one => TmpfsOptions.Contains(one.Split('=')[0])))
            ? plan with { Tmpfs = plan.Tmpfs.SetItem(path, options) }
            : throw new FormatException($"expected /PATH[:OPTION,...] with the options {string.Join(", ", TmpfsOptions)}");
    }

    private static long BytesOf(string text)
    {
        var size = text.ToLowerInvariant().TrimEnd('b').TrimEnd('i');
        var power = size.Length == 0 ? 0 : "kmgt".IndexOf(size[^1], StringComparison.Ordinal) + 1;
        return double.TryParse(power > 0 ? size[..^1] : size, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number * (1L << (10 * power)) is >= 1 and < long.MaxValue and var bytes
                ? (long)bytes
                : throw new FormatException("expected a size such as 512m or 2g");
    }

    private static bool SwitchOf(string text) => text.ToLowerInvariant() switch
    {
        "true" or "1" or "" => true,
        "false" or "0" => false,
        _ => throw new FormatException("expected true or false"),
    };

    private static VolumeMount VolumeOf(string text) => text.Split(':') switch
    {
        [['/', ..] target] => new VolumeMount(null, target),
        [['/', ..] source, ['/', ..] target] => new VolumeMount(source, target),
        [['/', ..] source, ['/', ..] target, "rw"] => new VolumeMount(source, target),
        [['/', ..] source, ['/', ..] target, "ro"] => new VolumeMount(source, target, IsReadOnly: true),
        _ => throw new FormatException("expected /HOST/PATH:/CONTAINER/PATH or NAME:/CONTAINER/PATH, with :ro to read only"),
    };

    private static PublishedPort PortOf(string text)
    {
        var (ports, protocol) = text.Split('/', 2) is [var before, var after] ? (before, after) : (text, "tcp");
        if (protocol is not ("tcp" or "udp")) throw new FormatException("expected tcp or udp after the slash");
        return ports.Split(':') switch
        {
            [var host, var container] => new PublishedPort(Number(host), Number(container), protocol),
            [var address, var host, var container] => new PublishedPort(Number(host), Number(container), protocol, address),
            _ => throw new FormatException("expected HOST_PORT:CONTAINER_PORT"),
        };
    }

    /// <summary><c>80</c>, <c>53/udp</c> or <c>3000-3010</c>.</summary>
    private static IEnumerable<string> ExposedBy(string text)
    {
        var (ports, protocol) = text.Split('/', 2) is [var before, var after] ? (before, after) : (text, "tcp");
        if (protocol is not ("tcp" or "udp")) throw new FormatException("expected tcp or udp after the slash");
        var (first, last) = ports.Split('-', 2) is [var low, var high] ? (Number(low), Number(high)) : (Number(ports), Number(ports));
        return first <= last
            ? Enumerable.Range(first, last - first + 1).Select(port => string.Create(CultureInfo.InvariantCulture, $"{port}/{protocol}"))
            : throw new FormatException("expected the lower port first");
    }

    private static int Number(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
            ? port
            : throw new FormatException($"'{text}' is not a port from 1 to 65535");

    private static ImmutableSortedDictionary<string, string> WithVariable(ImmutableSortedDictionary<string, string> variables, string text) =>
        text.Split('=', 2) is [{ Length: > 0 } name, var value] ? variables.SetItem(name, value) : throw new FormatException("expected NAME=VALUE");

    private static ImmutableSortedDictionary<string, string> WithLabel(ImmutableSortedDictionary<string, string> labels, string text)
    {
        var (name, value) = text.Split('=', 2) is [var before, var after] ? (before, after) : (text, "");
        return name.StartsWith("mesos.", StringComparison.Ordinal)
            ? throw new FormatException("labels that begin with mesos. are reserved; choose another name")
            : labels.SetItem(name, value);
    }

    private static ContainerizerException Bad(string option, string why) => new($"container option '{option}': {why}");
}
