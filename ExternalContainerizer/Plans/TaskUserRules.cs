using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>A plan that the gate has passed. A backend launches no other.</summary>
internal sealed record AdmittedPlan(ContainerPlan Plan, Admission Admission);

/// <summary>
/// A team's container runs in the team's user namespace. That of any other user but root runs with that user's IDs on this machine,
/// whatever the image says, and gains no privileges.
/// The masters have judged by the user's name whether the task may run (<c>run_tasks</c>, <c>--root_submissions</c>).
/// </summary>
internal static class TaskUserRules
{
    /// <summary>Asks the gate, and gives the plan its user.</summary>
    /// <param name="plan">With the users that options name, or none.</param>
    /// <param name="owner">The task's user. Root stands for the agent's own user too.</param>
    /// <param name="granted">The privileges from the masters and from this program's flags.</param>
    /// <exception cref="ContainerizerException">The gate refuses.</exception>
    public static AdmittedPlan Admit(ContainerPlan plan, FileOwner owner, params ImmutableArray<string> granted)
    {
        var request = AsPlanned(plan) with { IsPrivileged = owner.IsRoot };
        if (plan.Ids is not null) granted = granted.Add(Privileges.UserNamespace);

        var admission = Admission.Demand(request, granted, refusal => new ContainerizerException(refusal));
        plan = plan with { OwnerId = owner.Uid, MayUseAgentLogins = !request.IsOfTeam || granted.Contains(Privileges.AgentLogins) };
        if (owner.IsRoot || plan.Ids is not null) return new(plan, admission);

        // A granted option 'user' replaces the owner, and so does not get the owner's groups.
        if (plan.User is not null) return new(plan with { Groups = [] }, admission);

        var ids = string.Create(CultureInfo.InvariantCulture, $"{owner.Uid}:{owner.Gid}");
        var tmpfs = plan.Tmpfs.SetItems(plan.Tmpfs.Select(mount => KeyValuePair.Create(mount.Key, OwnedBy(owner, mount.Value))));
        return new(plan with { User = ids, GainsNoPrivileges = true, Tmpfs = tmpfs }, admission);
    }

    /// <summary>A runtime gives a tmpfs the mode of the image's directory, so one that belongs to root may be of no use.</summary>
    private static string OwnedBy(FileOwner owner, string options)
    {
        var given = options.Split(',', StringSplitOptions.RemoveEmptyEntries);
        if (given.Any(option => option.Split('=')[0] is "uid" or "gid")) return options;

        return string.Join(',', [.. given, $"uid={owner.Uid}", $"gid={owner.Gid}"]);
    }

    /// <summary>Adds what the backend will really be told, in case the planner has read more out of the launch than the gate.</summary>
    private static ProcessRequest AsPlanned(ContainerPlan plan)
    {
        var request = plan.Request;
        var joinsContainer = plan.Network is not null && ProcessRequests.IsOfContainer(plan.Network);
        return request with
        {
            Parameters = [.. request.Parameters, .. ParametersOf(plan)],
            Capabilities = [.. request.Capabilities, .. plan.Docker.CapAdd],
            Devices = [.. request.Devices, .. plan.Docker.Devices],
            Namespaces = joinsContainer ? request.Namespaces.Add(plan.Network!) : request.Namespaces,
        };
    }

    private static IEnumerable<Parameter> ParametersOf(ContainerPlan plan)
    {
        var docker = plan.Docker;
        if (plan.Privileged) yield return new("privileged", "true");
        if (docker.LogDriver is { } driver) yield return new("log-driver", driver);
        foreach (var (name, value) in docker.LogOptions) yield return new("log-opt", $"{name}={value}");
        foreach (var file in plan.EnvironmentFiles) yield return new("env-file", file);
        foreach (var option in docker.SecurityOptions) yield return new("security-opt", option);
        foreach (var link in docker.Links) yield return new("link", link);
        foreach (var other in docker.VolumesFrom) yield return new("volumes-from", other);
        foreach (var volume in docker.Volumes) yield return new("volume-driver", volume.Driver ?? "");
    }
}
