using System.Collections.Immutable;
using MesosOrleans.Api;
using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Quota;
using MesosOrleans.Security;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Services;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Serves <c>/v2/teams</c>. Whoever may see a role may see its team, and only a manager of access may change one.</summary>
internal sealed class TeamRoutes(
    ApiRequest request, AccessStore store, ServiceAccess access, AuthorizationService acls, IGrainFactory grains)
{
    public async Task<IResult> Answer()
    {
        request.RefuseUnreadParameters();
        return (request.Method, request.Parts) switch
        {
            ("GET", []) => ApiRequest.Json(await Describe(await store.Refresh(), _ => true)),
            ("GET", [var name]) => ApiRequest.Json(await Describe(await store.Refresh(), name)),
            ("POST", []) => ApiRequest.Json(await Add(await request.Http.ReadBody<TeamRequest>())),
            ("DELETE", [var name]) => ApiRequest.Json(await Remove(name)),
            ("GET" or "DELETE", [var name, _, ..]) => throw new ApiException(
                422, $"'{string.Join('/', request.Parts)}' is not a top-level role: its team is '{name}'"),
            _ => throw request.NoRoute(),
        };
    }

    /// <summary>Replaces the name of a team by the rights of its members.</summary>
    /// <exception cref="ApiException">There is no such team, or other rights are given too.</exception>
    public static async Task<UserRequest> Expand(UserRequest wanted, AccessStore store)
    {
        if (wanted.Team is not { } name) return wanted;
        if ((wanted.Roles ?? wanted.UnixUsers) is not null) throw new ApiException(422, "give --team, or else --roles and --unix_users");

        var team = TeamRules.Find((await store.Refresh()).State, name)
            ?? throw new ApiException(422, $"Team '{name}' does not exist; 'mesos team add' makes it");
        return wanted with { Roles = [team.Name], UnixUsers = [team.UnixUser], Team = null };
    }

    private async Task<TeamAnswer> Add(TeamRequest wanted)
    {
        var name = wanted.Name;
        if (name.Contains('/', StringComparison.Ordinal))
            throw new ApiException(422, $"'{name}' is not a top-level role: remove the slash");

        UserRoutes.Validate(new(name, StoredUser.Member, "", [name], [wanted.UnixUser ?? TeamRules.UserPrefix + name]), access);
        var before = await store.Refresh();
        if (!ServiceIds.IsDnsLabel(name) && !before.Users.Any(user => user.Roles.Contains(name)))
            throw new ApiException(422, $"'{name}' cannot name the team's group: use a-z, 0-9 and '-'");

        TeamRules.Add(before.State, name, wanted.UnixUser, request.Now).OrThrow();
        await DemandFreeGroup(name);
        if ((wanted.Guarantees ?? wanted.Limits) is not null) await SetQuota(wanted);

        var view = await store.Change(state => TeamRules.Add(state, name, wanted.UnixUser, request.Now).OrThrow());
        await request.Publish($"Added the team {name}.");
        return await Describe(view, name);
    }

    private async Task DemandFreeGroup(string name)
    {
        var services = (await grains.Services().ReadAll()).Services.Select(one => (one.Definition.Id, one.Definition.Task.Role));
        var jobs = (await grains.Services().ReadAllJobs()).Select(one => (one.Definition.Id, one.Definition.Task.Role));
        var inside = services.Concat(jobs).Where(work => TeamNames.FirstPartOf(work.Id) == name);
        if (inside.FirstOrDefault(work => TeamNames.FirstPartOf(work.Role) != name || work.Id == $"/{name}") is ({ } id, var role))
            throw new ApiException(409, $"{id} of role '{role}' is in the way of the team's group: remove it, or choose another name");
    }

    private async Task SetQuota(TeamRequest wanted)
    {
        Demand(AclAction.UpdateQuotas, wanted.Name);
        var allocator = grains.InternalAllocator();
        var former = (await allocator.ReadQuotas()).GetValueOrDefault(wanted.Name, RoleQuota.None);
        var config = new QuotaConfig(wanted.Name)
        {
            Guarantees = EntriesOf(wanted.Guarantees ?? former.Guarantees.ToDictionary()),
            Limits = EntriesOf(wanted.Limits ?? former.Limits.ToDictionary()),
        };
        if (await allocator.UpdateQuota(Read(config)) is { } refusal) throw new ApiException(409, refusal.Message);

        static ImmutableArray<QuotaEntry> EntriesOf(Dictionary<string, double> amounts) =>
            [.. amounts.Select(amount => new QuotaEntry(amount.Key, new(amount.Value)))];
    }

    private static QuotaUpdate Read(QuotaConfig config)
    {
        try
        {
            var call = new MasterCall { Type = MasterCallType.UpdateQuota, UpdateQuota = new() { QuotaConfigs = [config] } };
            return QuotaRequests.Read(call);
        }
        catch (Wire.MessageException e)
        {
            throw new ApiException(422, e.Message);
        }
    }

    private async Task<MessageAnswer> Remove(string name)
    {
        await store.Change(state =>
        {
            var team = TeamRules.Find(state, name) ?? throw ApiException.NotFound("Team", name);
            return TeamRules.Remove(state, team, request.Now).OrThrow();
        });
        return await request.Publish($"Removed the team {name}. Its work goes on, and its role keeps its quota and grants.");
    }

    private async Task<TeamAnswer> Describe(AccessView view, string name) =>
        await Describe(view, team => team.Name == name) is [var only] ? only : throw ApiException.NotFound("Team", name);

    private async Task<TeamAnswer[]> Describe(AccessView view, Func<StoredTeam, bool> isWanted)
    {
        var teams = view.State.Teams.Where(team => !team.IsRemoved && isWanted(team) && IsVisible(team)).ToList();
        if (teams is []) return [];

        var grants = await request.Service<RoleGrantStore>().Read();
        var queue = await request.Service<Registrar.RegistryRecordsClient>().Read((QueueGrant.Kind.Name, null));
        var ofQueue = request.Service<Registrar.RecordCodec>().GetAll(queue, QueueGrant.Kind);
        var usage = await grains.InternalAllocator().ReadUsage();
        var granted = grants.OfPorts.Select(grant => grant.Role).Concat(grants.OfPrivileges.Select(grant => grant.Role));
        var signOnGroups = view.State.SignOn?.Groups ?? [];
        var held = view.Users.SelectMany(user => user.Roles).Concat(signOnGroups.SelectMany(group => group.Roles));
        var roles = granted.Union(held).Union(ofQueue.Keys).Union(usage.Roles.Keys).Order(StringComparer.Ordinal).ToList();
        return [.. teams.OrderBy(team => team.Name, StringComparer.Ordinal).Select(WithChildren)];

        TeamAnswer WithChildren(StoredTeam team)
        {
            var children = roles.Where(role => role.StartsWith(team.Name + "/", StringComparison.Ordinal));
            return AnswerOf(team, team.Name) with { Children = [.. children.Select(role => AnswerOf(team, role))] };
        }

        TeamAnswer AnswerOf(StoredTeam team, string role)
        {
            var used = usage.Roles.GetValueOrDefault(role);
            var published = grants.OfPorts.Where(grant => grant.Role == role).ToList();
            var ofRole = team with { Name = role };
            var groups = signOnGroups.Where(group => ofRole.Includes(group.Roles, group.UnixUsers));
            return new(role, team.UnixUser, view.Teams[team.UnixUser].FirstId)
            {
                Members = [.. view.Users.Where(user => ofRole.Includes(user.Roles, user.UnixUsers)).Select(user => user.Name)],
                Groups = [.. groups.Select(group => group.Name)],
                Privileges = [.. grants.OfPrivileges.Where(grant => grant.Role == role).SelectMany(grant => grant.Privileges)],
                Ports = [.. published.SelectMany(grant => grant.Ports)],
                Hosts = [.. published.SelectMany(grant => grant.Hosts)],
                MaxPriority = ofQueue.GetValueOrDefault(role)?.MaxPriority ?? 0,
                Guarantees = used?.Quota.Guarantees.ToDictionary() ?? [],
                Limits = used?.Quota.Limits.ToDictionary() ?? [],
                Consumed = used?.Consumed ?? [],
                UsedMem = used?.UsedMem ?? 0,
            };
        }
    }

    private bool IsVisible(StoredTeam team) => acls.WouldAllow(AclAction.ViewRoles, request.Principal, team.Name);

    private void Demand(AclAction action, string? target)
    {
        var denial = acls.Refuse(acls.WorkOf(request.Principal).Check(action, target));
        if (denial is not null) throw new ApiException(403, $"{denial}. Ask an operator");
    }
}
