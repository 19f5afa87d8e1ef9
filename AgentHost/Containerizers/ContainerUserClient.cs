using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>Whom a container runs as.</summary>
internal static class ContainerUserClient
{
    /// <summary>The account of a user; null for null, the agent's own user.</summary>
    /// <exception cref="ContainerizerException">There is no such user, or the agent may not become another one.</exception>
    public static UserAccount? Account(string? user, TeamIdentity? team = null)
    {
        var isKnownHere = team is not { IsOfCluster: true } || !Environment.IsPrivilegedProcess;
        var account = isKnownHere ? Account(user, Environment.IsPrivilegedProcess) : OfCluster(team!.User, team.FirstId);

        // Another name for root stays root.
        if (team is null || account is null or { UserId: 0 }) return account;

        return account with { Team = new(account.UserId, account.GroupId, team.FirstId, [.. account.Groups]) };
    }

    public static UserAccount? AccountOf(ContainerSpec spec)
    {
        var account = Account(spec.User, spec.Team);
        return account?.Team is null ? account : account with { KeepsOwners = spec.KeepsOwners };
    }

    /// <summary>A user that the cluster has made, and that no machine knows.</summary>
    public static UserAccount OfCluster(string name, uint id) => new(name, id, id, [id]) { Home = "/nonexistent" };

    /// <summary>The same for an agent that may or may not become others.</summary>
    internal static UserAccount? Account(string? user, bool mayBecomeOthers)
    {
        if (user is null) return null;
        if (!mayBecomeOthers)
        {
            throw new ContainerizerException(
                $"it must run as the user '{user}', but the agent runs as '{Environment.UserName}' and cannot switch users; "
                + "run the agent as root, or with --switch_user=false, or give the silo --default_user");
        }

        return UserAccountClient.Find(user)
            ?? throw new ContainerizerException($"the user '{user}' does not exist on {Environment.MachineName}; "
                + "create the user, or choose another");
    }
}
