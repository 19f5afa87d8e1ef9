using System.Collections.Immutable;
using MesosOrleans.ExternalContainerizer.Host;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>
/// What holds for the container of a user who is not the agent's own: it runs as he does on this machine, whatever the image and its options say, and gives him nothing that he does not have there. The masters have judged
/// by his name whether the task may run (<c>run_tasks</c>, <c>--root_submissions</c>).
/// </summary>
internal static class TaskUserRules
{
    private static readonly ImmutableArray<string> HarmlessLogOptions =
        ["max-size", "max-file", "compress", "tag", "labels", "labels-regex", "env", "env-regex", "mode"];

    private static readonly ImmutableArray<(string Name, Func<ContainerPlan, bool> IsUsed)> Restricted =
    [
        ("user", plan => plan.User is not null),
        ("privileged", plan => plan.Privileged),
        ("cap-add", plan => plan.Docker.CapAdd.Length > 0),
        ("device", plan => plan.Docker.Devices.Length > 0),
        ("env-file", plan => plan.EnvironmentFiles.Length > 0),
        ("volumes-from", plan => plan.Docker.VolumesFrom.Length > 0),
        // The engine copies all variables of the linked container, its secrets too.
        ("link", plan => plan.Docker.Links.Length > 0),
        ("security-opt", plan => plan.Docker.SecurityOptions.Length > 0),
        ("network", plan => plan.Network?.StartsWith("container:", StringComparison.Ordinal) == true),

        // A named volume has no owner, and the options of the local driver can mount any directory of the host.
        ("named-volume", plan => plan.Docker.Volumes.Length > 0 || plan.Docker.VolumeDriver is not null),
        ("volume-opt", plan => plan.Docker.Volumes.Any(volume => volume.Options.Length > 0)),

        // Log drivers run in the engine, with root's files, sockets and cloud credentials.
        ("log-driver", plan => plan.Docker.LogDriver is not (null or "none" or "json-file" or "local" or "journald" or "syslog")),
        ("log-opt", plan => plan.Docker.LogOptions.Keys.Except(HarmlessLogOptions).Any()),
    ];

    /// <summary>The plan for him.</summary>
    /// <param name="plan">With the users that options name, or none.</param>
    /// <param name="name">For messages.</param>
    /// <param name="user">Who owns the sandbox.</param>
    /// <param name="reach">The real path of a directory of this machine, if he may come there.</param>
    /// <param name="allowed">The restricted options that the operator allows to every user.</param>
    /// <exception cref="ContainerizerException">It asks for what is root's.</exception>
    public static ContainerPlan Apply(
        ContainerPlan plan, string name, FileOwner user, Func<string, string> reach, params ImmutableArray<string> allowed)
    {
        if (user.IsRoot) return plan;
        if (Restricted.FirstOrDefault(one => one.IsUsed(plan) && !allowed.Contains(one.Name)).Name is { } option)
        {
            throw new ContainerizerException($"container option '--{option}': the task runs as '{name}', and only root may ask for that, "
                + $"unless the agent has --docker_allowed_parameters={option}");
        }

        return plan with
        {
            User = plan.User ?? string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{user.Uid}:{user.Gid}"),
            GainsNoPrivileges = plan.User is null,
            Volumes = [.. plan.Volumes.Select(volume => volume.Source is { } source && source != plan.Directory ? volume with { Source = reach(source) } : volume)],
        };
    }

    /// <summary>Reads <c>--docker_allowed_parameters</c>.</summary>
    public static ImmutableArray<string> ParseAllowed(string text)
    {
        var names = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var known = Restricted.Select(option => option.Name).ToArray();
        return names.Except(known).FirstOrDefault() is { } unknown
            ? throw new FormatException($"'{unknown}' is not a restricted option: expected some of {string.Join(", ", known)}")
            : [.. names];
    }
}
