using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Security;

/// <summary>Adds and removes teams, and gives the Unix user of each member a range of IDs. A range is never given twice.</summary>
internal static class TeamRules
{
    public const string UserPrefix = "team-";

    private const string Nobody = "nobody";
    private const int RangeBits = 16;

    /// <summary>By default, neither useradd, systemd nor SSSD assigns IDs in these ranges, and none has the sign bit.</summary>
    private const uint FirstRange = 0x7800, RangeCount = 0x7FE;

    public static StoredTeam? Find(AccessState state, string name) =>
        state.Teams.FirstOrDefault(team => !team.IsRemoved && team.Name == name);

    /// <param name="state">The access records.</param>
    /// <param name="name">A valid role.</param>
    /// <param name="unixUser">A user that every agent has. Null for the one of the role's members, or else for a new one.</param>
    /// <param name="now">Dates the change.</param>
    public static Decision<AccessState> Add(AccessState state, string name, string? unixUser, DateTimeOffset now)
    {
        if (Find(state, name) is not null) return Conflict($"Team '{name}' exists; 'mesos team show {name}' describes it");

        var former = state.Teams.FirstOrDefault(team => team.Name == name);
        var ofMembers = Rights(state).Where(one => one.Roles.Contains(name)).SelectMany(one => one.UnixUsers).Distinct().ToList();
        if (unixUser is null && ofMembers.Count > 1)
        {
            return Conflict($"The members of role '{name}' run as {string.Join(", ", ofMembers)}: choose one with --unix_user");
        }

        var adopted = unixUser ?? ofMembers.FirstOrDefault() ?? former?.UnixUser;
        var user = adopted ?? UserPrefix + name;
        if (user == ProcessRequest.Root) return Conflict("A team cannot run as root: name another user with --unix_user");
        if (unixUser == Nobody && !ofMembers.Contains(Nobody))
            return Conflict($"Work without a user runs as {Nobody}, so the team could read it: name another user with --unix_user");

        if (state.Teams.FirstOrDefault(team => !team.IsRemoved && team.UnixUser == user) is { } other)
        {
            return Conflict($"Team '{other.Name}' runs as '{user}' already, so no wall would be between them: give another --unix_user");
        }

        var identities = IdentitiesOf(state);
        var isKnown = identities.Any(one => one.User == user);
        if (adopted is null && isKnown)
            return Conflict($"Members have run as '{user}' before: to adopt that user, give --unix_user={user}");

        var added = new StoredTeam(name, user, AccessRules.NextRevision(former?.Revision ?? 0, now), IsRemoved: false);
        return state with
        {
            Teams = state.Teams.RemoveAll(team => team.Name == name).Add(added),
            Identities = isKnown ? identities : Assign(identities, new(user, PreferredId(user), IsOfCluster: adopted is null)),
        };
    }

    public static Decision<AccessState> Remove(AccessState state, StoredTeam team, DateTimeOffset now)
    {
        var members = Rights(state).Where(one => team.Includes(TopLevelOf(one.Roles), one.UnixUsers)).Select(one => one.Name).ToList();
        if (members is [_, ..]) return Conflict($"Team '{team.Name}' has members: first remove or update {string.Join(", ", members)}");

        var removed = team with { IsRemoved = true, Revision = AccessRules.NextRevision(team.Revision, now) };
        return state with { Teams = state.Teams.Replace(team, removed) };
    }

    /// <summary>The stored identities, and one for each member's Unix user that lacks one. It is the same array if none does.</summary>
    public static ImmutableArray<TeamIdentity> IdentitiesOf(AccessState state)
    {
        var users = Rights(state).SelectMany(one => one.UnixUsers).Where(user => user != ProcessRequest.Root);
        var lacking = users.Except(state.Identities.Select(one => one.User)).Order(StringComparer.Ordinal);
        return lacking.Aggregate(state.Identities, (all, user) => Assign(all, new(user, PreferredId(user), IsOfCluster: false)));
    }

    /// <summary>Returns the same state if no member's Unix user lacks an identity.</summary>
    public static AccessState WithIdentities(AccessState state) =>
        IdentitiesOf(state) is var all && all == state.Identities ? state : state with { Identities = all };

    /// <summary>Adds what only the older copy has. Returns the newer array itself if that is nothing.</summary>
    public static ImmutableArray<TeamIdentity> Merge(ImmutableArray<TeamIdentity> newer, ImmutableArray<TeamIdentity> older) =>
        older.ExceptBy(newer.Select(one => one.User), one => one.User).Aggregate(newer, Assign);

    private static ImmutableArray<TeamIdentity> Assign(ImmutableArray<TeamIdentity> all, TeamIdentity wanted)
    {
        var taken = all.Select(one => one.FirstId >> RangeBits).ToHashSet();
        var range = wanted.FirstId >> RangeBits;
        for (var tried = 0; taken.Contains(range) && tried < RangeCount; tried++)
        {
            range = FirstRange + ((range + 1 - FirstRange) % RangeCount);
        }

        // A cluster with more users than those ranges goes on below them.
        if (taken.Contains(range)) range = taken.Min() - 1;
        return all.Add(wanted with { FirstId = range << RangeBits });
    }

    /// <summary>It follows from the name, so a rebuilt cluster most likely finds its teams' files on a file server as their own.</summary>
    private static uint PreferredId(string user)
    {
        var hash = System.Buffers.Binary.BinaryPrimitives.ReadUInt32BigEndian(AccessRules.Hash(user));
        return (FirstRange + (hash % RangeCount)) << RangeBits;
    }

    private static IEnumerable<(string Name, string[] Roles, string[] UnixUsers)> Rights(AccessState state) =>
        state.Users.Select(user => (user.Name, user.Roles, user.UnixUsers))
            .Concat((state.SignOn?.Groups ?? []).Select(group => (group.Name, group.Roles, group.UnixUsers)));

    private static string[] TopLevelOf(string[] roles) => Array.ConvertAll(roles, role => role.Split('/')[0]);

    private static AccessRefusal Conflict(string message) => new(RefusalCause.Conflict, message);
}
