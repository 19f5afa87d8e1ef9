using System.Collections.Immutable;
using MesosOrleans.Authorization;
using static MesosOrleans.Authorization.AclAction;

namespace MesosOrleans.Security;

/// <summary>Turns users into ordinary ACL rules. Those of <c>--acls</c> come first, and what no rule allows is denied.</summary>
internal static class UserAcls
{
    private static readonly AclAction[] ForAllUsers = [GetEndpoints, ViewExecutors, GetSchedules, GetMaintenanceStatuses];
    private static readonly AclAction[] ReadsByUser = [ViewFrameworks, ViewTasks, AccessSandboxes], ReadsByRole = [ViewRoles, GetQuotas];
    private static readonly AclAction[] ChangesByRole = [RegisterFrameworks, ReserveResources, CreateVolumes, ResizeVolumes];
    private static readonly AclAction[] ChangesByPrincipal = [KillTasks, ShutdownFrameworks, UnreserveResources, DestroyVolumes];

    private static readonly AclAction[] ChangesByUser =
        [RunTasks, LaunchSessionsAsUser, LaunchSessionsUnderUser, AttachInput, AttachOutput, WaitNested, KillNested, RemoveNested];

    /// <summary>Metrics name every team's roles and principals.</summary>
    private static readonly Entity Metrics = Entity.Some("/metrics", "/metrics/snapshot", "/master/stats.json");

    public static Acls Of(Acls given, ImmutableArray<StoredUser> users)
    {
        var rules = All.Where(action => action.IsAsked)
            .ToDictionary(action => action, action => given.Rules.GetValueOrDefault(action, []).ToList());
        Allow(Entity.Some(AccessRules.AgentPrefix + "%") with { HoldsRoles = true }, Entity.Any, RegisterAgents);
        Allow(Named(StoredUser.Operator), Entity.Any, [.. rules.Keys.Except([RegisterAgents])]);
        Allow(Named(StoredUser.Reader), Entity.Any, [.. ForAllUsers, .. ReadsByUser, .. ReadsByRole]);
        Allow(Entity.None, Metrics, GetEndpoints);
        Allow(Named(StoredUser.Member), Entity.Any, ForAllUsers);
        Allow(Named(StoredUser.Member), Entity.Some("/ui"), ChangeEndpoints);
        foreach (var team in users.Where(user => user.Kind == StoredUser.Member).GroupBy(TeamOf))
        {
            var (members, one) = (Entity.Some(team.Select(user => user.Name)), team.First());
            var roles = Entity.Some(one.Roles.SelectMany(role => new[] { role, role + "/%" })) with { HoldsRoles = true };
            Allow(members, roles, [.. ReadsByRole, .. ChangesByRole]);
            Allow(members, Entity.Some(one.UnixUsers), [.. ReadsByUser, .. ChangesByUser]);
            Allow(members, members, ChangesByPrincipal);
        }

        return new() { Permissive = false, Rules = rules.ToImmutableDictionary(one => one.Key, one => one.Value.ToImmutableArray()) };

        Entity Named(string kind) => Entity.Some(users.Where(user => user.Kind == kind).Select(user => user.Name));

        void Allow(Entity who, Entity what, params AclAction[] actions) => Array.ForEach(actions, one => rules[one].Add(new([who], what)));
    }

    private static (string, string) TeamOf(StoredUser user) =>
        (string.Join(' ', user.Roles.Order(StringComparer.Ordinal)), string.Join(' ', user.UnixUsers.Order(StringComparer.Ordinal)));
}
