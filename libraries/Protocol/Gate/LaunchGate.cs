using System.Collections.Immutable;

namespace MesosOrleans.Protocol;

/// <summary>
/// The one rule that every process passes before it starts (invariant 13). The silo asks it when work is submitted, the agent before
/// each launch, and the bundled containerizer again. It allows by list: see <see cref="Privileges"/> and
/// <see cref="ContainerParameters"/>.
/// <para>Two things are left to others. The masters' ACLs decide which user and role a principal may name. The kernel decides which paths
/// that user may open, when the volumes are mounted.</para>
/// </summary>
internal static class LaunchGate
{
    public const string NoSecretsForChildren = "A nested container cannot name a stored secret, unless it is a task of a group";

    private const string Sandbox = "/mnt/mesos/sandbox";

    /// <summary>A parent with one of these has less than its image alone would have, and a nested container cannot inherit that.</summary>
    private static readonly ImmutableArray<string> ConfiningParameters = ["user", "cap-drop", "security-opt"];

    /// <summary>Returns why the process may not start, or null.</summary>
    /// <param name="request">The process.</param>
    /// <param name="granted">The privileges that it has. For an action, these are the names of the installed actions.</param>
    public static string? Validate(ProcessRequest request, IReadOnlyCollection<string> granted)
    {
        if (request.Kind == ProcessKind.Action) return granted.Contains(request.Program) ? null : "is not in the directory of actions";
        if (request.Parent is { } parent && ValidateChild(request, parent) is { } excess) return excess;

        return ValidatePrivileges(request, granted) ?? ValidateMountPoints(request);
    }

    private static string? ValidatePrivileges(ProcessRequest request, IReadOnlyCollection<string> granted)
    {
        foreach (var need in Privileges.NeededBy(request))
        {
            if (granted.Contains(need.Privilege)) continue;
            if (granted.Contains(Privileges.UserNamespace) && Privileges.EndsAtUserNamespace(need.Privilege, request)) continue;

            if (CsiPrivileges.IsOne(need.Privilege))
            {
                return $"{need.Subject} is not granted to role '{request.Role}'. "
                    + $"Ask an operator for 'mesos privilege allow {request.Role} --privileges={need.Privilege}'";
            }

            if (!Privileges.IsHostPort(need.Privilege))
            {
                return $"{need.Subject}: the task runs as '{request.User}', and only root may ask for that, unless an operator runs "
                    + $"'mesos privilege allow {request.Role} --privileges={need.Privilege}', "
                    + $"or the agent has --docker_allowed_parameters={need.Privilege}"
                    + (need.Privilege == Privileges.Unlisted ? ". The bundled containerizer does not support it in any case" : "");
            }

            if (!granted.Contains(Privileges.AnyHostPort))
            {
                return $"{need.Subject} is neither a free port of the task's own nor in the grant of role '{request.Role}'. "
                    + $"Use hostPort 0, or ask an operator for 'mesos publish allow {request.Role} --ports=PORT'";
            }
        }

        return null;
    }

    // The backends would hide one of two mounts at the same place, or fail, and each in its own way.
    private static string? ValidateMountPoints(ProcessRequest request)
    {
        if (request.Mounts.IsEmpty) return null;

        HashSet<string> taken = [];
        foreach (var mount in request.Mounts)
        {
            // The kernel ends a name there, so "..\0" would pass every check and then lead up.
            if ((mount.Source + mount.Target).Contains('\0', StringComparison.Ordinal))
                return "the path of a volume has a NUL character: remove it";

            var target = MountPaths.Normalize(mount.Target, Sandbox);
            if (target == "/") return $"the volume at '{mount.Target}' would cover the root: choose another path";
            if (target == Sandbox && request.HasImage)
                return $"the volume at '{mount.Target}' would cover the sandbox: choose another path";
            if (!taken.Add(target)) return $"two volumes are at '{mount.Target}': give each a path of its own";
        }

        return null;
    }

    private static string? ValidateChild(ProcessRequest child, ProcessRequest parent)
    {
        var mayChooseUser = parent is { Kind: ProcessKind.Executor, User: ProcessRequest.Root, HasImage: false };
        if (child.User != parent.User && !mayChooseUser)
        {
            return (child.Kind, parent.Kind) switch
            {
                (ProcessKind.NestedContainer, _) => $"A nested container runs as its parent's user '{parent.User}': remove 'command.user'",
                (_, ProcessKind.Executor) => $"an executor of the user '{parent.User}' cannot run a command as '{child.User}'",
                _ => $"A session runs as its task's user '{parent.User}'; remove 'command.user'",
            };
        }

        if (!child.Secrets.IsEmpty) return NoSecretsForChildren;

        if (child.Mounts.Any(mount => mount.Kind is MountKind.External or MountKind.ExternalWithOptions))
            return "A nested container cannot have a csi_volume, unless it is a task of a group";

        return parent.HasImage ? ValidateInsideImage(child, parent) : null;
    }

    /// <summary>The parent's image may have a <c>USER</c> with far fewer rights than the parent's owner.</summary>
    private static string? ValidateInsideImage(ProcessRequest child, ProcessRequest parent)
    {
        if (!child.HasImage) return "A process in an image cannot start one outside of it";
        if (child.Kind != ProcessKind.NestedContainer) return null;

        if (parent.EngineNetwork is not null || parent.Parameters.Any(parameter => ConfiningParameters.Contains(parameter.Key)))
            return "A nested container cannot share its parent's Docker network, user or restrictions: use a session instead";

        if (parent.IsPrivileged && child.NamedUser != parent.NamedUser)
            return "A nested container runs as the user of its parent's image: remove 'command.user'";

        if (!child.Parameters.IsEmpty || !child.Capabilities.IsEmpty || !child.Devices.IsEmpty)
            return "A nested container in an image keeps the default capabilities and seccomp profile: remove them from 'linux_info'";

        if (child.Image != parent.Image && (parent.IsPrivileged || !IsInRegistry(child.Image)))
            return $"A nested container cannot have the image '{child.Image}' here: name no image, and it gets its parent's";

        if (child.Mounts.FirstOrDefault(mount => !IsWithin(mount, parent)) is { } beyond)
            return $"The volume at '{beyond.Target}' gives more than the parent has: use a sandbox_path, or a host_path of the parent";

        var uri = child.Fetches.FirstOrDefault(one => !IsDownload(one) || !parent.Networks.IsEmpty);
        return uri is null ? null : $"The fetcher would read '{uri}' from outside the parent's image and network: share it in a volume";
    }

    private static bool IsWithin(MountRequest mount, ProcessRequest parent) => mount.Kind switch
    {
        MountKind.Sandbox or MountKind.ParentSandbox or MountKind.Empty => true,
        MountKind.HostPath => mount.Source.StartsWith('/') && parent.Mounts.Any(held =>
            held.Kind == MountKind.HostPath && held.Source == mount.Source && (mount.IsReadOnly || !held.IsReadOnly)),
        _ => false,
    };

    private static bool IsInRegistry(string? image) =>
        image?.Trim() is [not '/', ..] name && name.Split("://") is [_] or ["docker", _];

    private static bool IsDownload(string uri) =>
        uri.StartsWith("http://", StringComparison.Ordinal) || uri.StartsWith("https://", StringComparison.Ordinal);
}
