using System.Collections.Immutable;
using System.Globalization;

namespace MesosOrleans.Protocol;

/// <summary>Something that a process asks for, and the privilege that allows it.</summary>
/// <param name="Privilege">A name of <see cref="Privileges.Names"/>, a host port, or one of <see cref="CsiPrivileges"/>.</param>
/// <param name="Subject">What was asked for, in words for a refusal.</param>
internal sealed record PrivilegeNeed(string Privilege, string Subject);

/// <summary>The privileges that the masters have granted to one task. The agent adds those of its own flags.</summary>
[GenerateSerializer, Immutable, Alias("mesos.LaunchGrant")]
internal sealed record LaunchGrant([property: Id(0)] ImmutableArray<string> Privileges)
{
    /// <summary>Those of the task's and its executor's users that are teams'.</summary>
    [Id(1)]
    public ImmutableArray<TeamIdentity> Teams { get => field.IsDefault ? [] : field; init; }

    /// <summary>Set if there are <see cref="Teams"/>.</summary>
    [Id(2)]
    public TeamTerms? Terms { get; init; }
}

/// <summary>The privileges that an agent's flags allow to every task.</summary>
/// <param name="Privileges">Their names.</param>
/// <param name="HasForeignContainerizer">Whether its containers are run by a program that knows nothing of privileges.</param>
[GenerateSerializer, Immutable, Alias("mesos.AgentAllowance")]
internal sealed record AgentAllowance([property: Id(0)] ImmutableArray<string> Privileges, [property: Id(1)] bool HasForeignContainerizer)
{
    /// <summary>The CSI plugins whose volumes it can mount.</summary>
    [Id(2)]
    public ImmutableArray<string> CsiPlugins { get => field.IsDefault ? [] : field; init; }
}

/// <summary>What only root may ask for, unless an operator has granted it to a role or allowed it on an agent.</summary>
internal static class Privileges
{
    public const string NamedVolume = "named-volume", VolumeOptions = "volume-opt", Link = "link";

    /// <summary>Every port of the machine.</summary>
    public const string AnyHostPort = "publish";

    /// <summary>Parameters and kinds of volumes that no list names. Only another containerizer could honour them.</summary>
    public const string Unlisted = "unlisted";

    /// <summary>Lends a team's tasks the agent's own logins to registries and to Hadoop.</summary>
    public const string AgentLogins = "agent-logins";

    /// <summary>No operator grants this. An agent has it if it runs a team's images in the team's user namespace.</summary>
    public const string UserNamespace = "user-namespace";

    private const string HostPortPrefix = "publish:";

    private static readonly ImmutableArray<string> HadoopSchemes = ["hdfs", "hftp", "s3", "s3n", "s3a"];

    /// <summary>Every release of the bundled containerizer refuses these by itself, unless its flags allow them.</summary>
    public static ImmutableArray<string> CheckedByContainerizer { get; } =
    [
        "user", "privileged", "cap-add", "device", "env-file", "volumes-from", "security-opt", "network", NamedVolume, VolumeOptions,
        "log-driver", "log-opt",
    ];

    /// <summary>These only keep teams apart, so a cluster in which everybody may run as root grants them to all.</summary>
    public static ImmutableArray<string> BetweenTeams { get; } = [Link, AnyHostPort, Unlisted];

    public static ImmutableArray<string> Names { get; } = [.. CheckedByContainerizer, .. BetweenTeams, AgentLogins];

    public static bool IsHadoopScheme(string scheme) => HadoopSchemes.Contains(scheme, StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether what this privilege allows would end at the process's own user namespace, if it gets one.</summary>
    public static bool EndsAtUserNamespace(string privilege, ProcessRequest request) =>
        request is { IsOfTeam: true, HasImage: true } && privilege is "user" or "cap-add";

    public static string OfHostPort(int port) => HostPortPrefix + port.ToString(CultureInfo.InvariantCulture);

    public static bool IsHostPort(string privilege) => privilege.StartsWith(HostPortPrefix, StringComparison.Ordinal);

    /// <summary>Reads names with commas between them.</summary>
    /// <exception cref="FormatException">One is unknown.</exception>
    public static ImmutableArray<string> Parse(string text)
    {
        var names = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return Validate(names) is { } problem ? throw new FormatException(problem) : [.. names];
    }

    public static string? Validate(IEnumerable<string> names) => names.Except(Names).ToList() is [var unknown, ..]
        ? $"'{unknown}' is not a restricted option: expected some of {string.Join(", ", Names)}"
        : null;

    public static IEnumerable<PrivilegeNeed> NeededBy(ProcessRequest request)
    {
        if (request.IsPrivileged) yield break;

        foreach (var parameter in request.Parameters)
        {
            if (ContainerParameters.PrivilegeOf(parameter) is { } privilege)
                yield return new(privilege, $"container option '--{(privilege == Unlisted ? parameter.Key : privilege)}'");
        }

        if (!request.Capabilities.IsEmpty) yield return Option("cap-add");
        if (!request.Devices.IsEmpty) yield return Option("device");
        if (!request.Namespaces.IsEmpty) yield return Option("network");
        foreach (var need in request.Mounts.SelectMany(NeededBy)) yield return need;
        foreach (var port in request.HostPorts) yield return new(OfHostPort(port), $"host port {port}");
        if (request.IsOfTeam && request.Fetches.Any(uri => uri.Split("://") is [var scheme, _, ..] && IsHadoopScheme(scheme.Trim())))
            yield return new(AgentLogins, "a fetch with the agent's hadoop");
    }

    // A named volume has no owner, and the options of the local driver can mount any directory of the host.
    private static PrivilegeNeed[] NeededBy(MountRequest mount) => mount.Kind switch
    {
        MountKind.HostPath or MountKind.Sandbox or MountKind.ParentSandbox or MountKind.Secret or MountKind.Empty => [],
        MountKind.Named => [Option(NamedVolume)],
        MountKind.NamedWithOptions => [Option(NamedVolume), Option(VolumeOptions)],
        MountKind.External or MountKind.ExternalWithOptions => [CsiPrivileges.NeededBy(mount)],
        _ => [new(Unlisted, $"the kind of the volume at '{mount.Target}'")],
    };

    private static PrivilegeNeed Option(string name) => new(name, $"container option '--{name}'");
}
