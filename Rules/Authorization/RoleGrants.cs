using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.Authorization;

/// <summary>What operators have granted to roles, as the list of privileges that <see cref="LaunchGate"/> takes.</summary>
/// <param name="OfPrivileges">From <c>mesos privilege allow</c>.</param>
/// <param name="OfPorts">From <c>mesos publish allow</c>.</param>
/// <param name="HasMembers">Whether somebody may be unable to run as root. Otherwise there are no teams to keep apart.</param>
internal sealed record RoleGrants(ImmutableArray<PrivilegeGrant> OfPrivileges, ImmutableArray<PublishGrant> OfPorts, bool HasMembers)
{
    public static RoleGrants None { get; } = new([], [], HasMembers: true);

    /// <summary>The privileges that the process needs and its role has. A task carries no others to its agent.</summary>
    public ImmutableArray<string> GrantedTo(ProcessRequest request)
    {
        var ofRole = OfPrivileges.Where(grant => grant.AppliesTo(request.Role)).SelectMany(grant => grant.Privileges).ToHashSet();
        if (!HasMembers) ofRole.UnionWith(Privileges.BetweenTeams);

        var ports = request.HostPorts.Where(port => ofRole.Contains(Privileges.AnyHostPort) || HasPort(request.Role, port));
        var others = Privileges.NeededBy(request).Select(need => need.Privilege).Where(IsHeld);

        // Only the agent learns whether an image needs a login.
        if (request is { IsOfTeam: true, HasImage: true } && IsHeld(Privileges.AgentLogins)) others = others.Append(Privileges.AgentLogins);

        return [.. others.Union(ports.Select(Privileges.OfHostPort))];

        bool IsHeld(string privilege) =>
            ofRole.Contains(privilege) || (CsiPrivileges.IsOne(privilege) && ofRole.Contains(CsiPrivileges.OfPlugin(privilege)));
    }

    /// <summary>The privileges that every task has on an agent.</summary>
    /// <param name="agent">The agent.</param>
    /// <param name="allowance">What it has reported. Null if it has reported nothing; its containerizer then refuses by itself.</param>
    public ImmutableArray<string> AllowedOn(SlaveInfo agent, AgentAllowance? allowance)
    {
        var checksNothing = agent.MesosVersion is not null || allowance is { HasForeignContainerizer: true };
        if (!checksNothing) return allowance?.Privileges ?? Privileges.CheckedByContainerizer;

        return HasMembers ? allowance?.Privileges ?? [] : Privileges.Names;
    }

    /// <summary>A mapping of such a port would take the traffic that the router serves for another role.</summary>
    public bool IsPortOfOthers(string role, int port) =>
        !HasPort(role, port) && OfPorts.Any(grant => grant.Allows(port, "") || grant.SharesPort(port));

    private bool HasPort(string role, int port) => OfPorts.Any(grant => grant.AppliesTo(role) && grant.Allows(port, ""));
}
