using System.Collections.Immutable;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>The capabilities of root in an OCI container. A team may change them, because they end at its user namespace.</summary>
internal static class ContainerCapabilities
{
    private const string All = "ALL", Prefix = "CAP_";

    /// <summary>Docker's default.</summary>
    private static readonly ImmutableArray<string> Usual =
    [
        "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID", "SETPCAP", "NET_BIND_SERVICE", "NET_RAW", "SYS_CHROOT",
        "MKNOD", "AUDIT_WRITE", "SETFCAP",
    ];

    /// <summary>The kernel heeds these only outside a user namespace. Images ask for them to tune themselves, and run without.</summary>
    private static readonly ImmutableArray<string> WithoutEffect = ["IPC_LOCK", "SYS_NICE", "SYS_RESOURCE"];

    private static readonly ImmutableArray<string> Ordinary = [.. Usual, .. WithoutEffect, "SYS_PTRACE", "DAC_READ_SEARCH", "IPC_OWNER"];

    public static ImmutableArray<string> Of(DockerOnly options)
    {
        var dropped = NamesIn(options.CapDrop).ToList();
        var kept = dropped.Contains(All) ? [] : Usual.Except(dropped);
        return [.. kept.Union(NamesIn(options.CapAdd)).Select(name => Prefix + name)];
    }

    /// <summary>Returns why a team's container cannot have these options, or null.</summary>
    public static string? Validate(DockerOnly options) => NamesIn(options.CapAdd).Except(Ordinary).FirstOrDefault() is { } name
        ? $"container option '--cap-add {name}' would reach beyond the team's user namespace: remove it, or have an operator run the image"
        : null;

    public static IEnumerable<string> Warnings(DockerOnly options) => NamesIn(options.CapAdd).Intersect(WithoutEffect)
        .Select(name => $"the capability {name} has no effect in a team's user namespace: raise the limit with the option 'ulimit'");

    private static IEnumerable<string> NamesIn(ImmutableArray<string> values) =>
        values.Select(value => value.ToUpperInvariant())
            .Select(name => name.StartsWith(Prefix, StringComparison.Ordinal) ? name[4..] : name);
}
