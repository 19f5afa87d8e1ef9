using System.Text.Json.Nodes;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Security;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Silo.Security;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>
/// Gives whole definitions a role and a Unix user, so that one file serves every team: a member's only ones, or else those of the team in
/// whose group or role the work lies.
/// </summary>
internal static class TeamDefaults
{
    private static readonly string[] Members = ["apps", "pods", "groups", "jobs"];

    public static JsonNode? Apply(MarathonRequest request, JsonNode? body)
    {
        if (request.Http.RequestServices.GetService<SiloIdentity>()?.View is not { } view) return body;

        var member = view.Users.FirstOrDefault(user => user.Name == request.Principal);
        foreach (var (definition, id) in DefinitionsIn(body, ServiceIds.Join(request.Parts)))
        {
            var role = AcceptedRoleOf(definition);
            if (role is null) Fill(definition, "role", Only(member?.Roles) ?? TeamOf(view, id)?.Name);

            var team = TeamOf(view, definition["role"]?.ToString() ?? role ?? "");
            if (OwnUsersOf(view, member, team, id) is { } own) PassUsersToImages(definition, own);
            Fill(definition, "user", Only(member?.UnixUsers) ?? team?.UnixUser);
        }

        return body;
    }

    /// <summary>A partial update can change the image's user, and keeps it if it only replaces the variables.</summary>
    /// <param name="request">Has the update.</param>
    /// <param name="merged">The stored definition with the update's fields.</param>
    /// <param name="update">As it was sent.</param>
    /// <param name="stored">The definition before the update.</param>
    public static void ApplyToChange(MarathonRequest request, JsonObject merged, JsonObject update, ServiceDefinition stored)
    {
        if (update["user"] is null && merged["env"] is JsonObject variables)
            Fill(variables, ContainerSupport.UserVariable, stored.Task.Env.FirstOrDefault(IsUserVariable)?.Value);

        if (update["user"] is null || request.Http.RequestServices.GetService<SiloIdentity>()?.View is not { } view) return;

        var member = view.Users.FirstOrDefault(user => user.Name == request.Principal);
        if (OwnUsersOf(view, member, TeamOf(view, stored.Task.Role), stored.Id) is { } own) PassUsersToImages(merged, own);
        Fill(merged, "user", stored.Task.NamedUser);

        static bool IsUserVariable(EnvironmentVariable one) => one.Name == ContainerSupport.UserVariable;
    }

    /// <summary>The machine's users that a team's work can name, whoever applies it. Null for other work.</summary>
    private static string[]? OwnUsersOf(AccessView view, StoredUser? member, StoredTeam? ofRole, string id)
    {
        if (view.GroupOf(member?.Name) is not null) return member!.UnixUsers;

        var isOperators = member?.Kind != StoredUser.Member;
        return isOperators && ofRole is not null && ofRole.Name == TeamOf(view, id)?.Name ? [ofRole.UnixUser] : null;
    }

    private static StoredTeam? TeamOf(AccessView view, string path) => view.TeamWithGroup(TeamNames.FirstPartOf(path));

    private static string? Only(string[]? values) => values is [var only] ? only : null;

    private static void Fill(JsonObject definition, string field, string? value)
    {
        if (value is not null) definition[field] ??= value;
    }

    /// <summary>A user that is not the team's own means one of the image's, as under Docker.</summary>
    private static void PassUsersToImages(JsonObject definition, string[] own)
    {
        if ((definition["container"] as JsonObject)?["docker"] is JsonObject) PassUser(definition, "env", own);

        var containers = (definition["containers"] as JsonArray ?? []).OfType<JsonObject>().ToList();
        var imaged = containers.FindAll(one => one["image"] is not null);
        if (imaged is [_, ..] && imaged.Count == containers.Count && definition["user"] is JsonValue user && !own.Contains(user.ToString()))
        {
            imaged.ForEach(container => Fill(container, "user", user.ToString()));
            definition.Remove("user");
        }

        foreach (var container in imaged) PassUser(container, "environment", own);
    }

    private static void PassUser(JsonObject owner, string variablesField, string[] own)
    {
        if (owner["user"] is not JsonValue user || own.Contains(user.ToString())) return;
        if ((owner[variablesField] ??= new JsonObject()) is not JsonObject variables) return;

        if (user.ToString().Split(':').Any(part => ulong.TryParse(part, out var id) && id >= ushort.MaxValue))
            throw new ApiException(422, $"user '{user}' cannot be used: a team's images have the IDs up to {ushort.MaxValue - 1}");

        variables[ContainerSupport.UserVariable] = user.ToString();
        owner.Remove("user");
    }

    private static string? AcceptedRoleOf(JsonObject definition)
    {
        var placement = (definition["scheduling"] as JsonObject)?["placement"] as JsonObject ?? definition;
        return (placement["acceptedResourceRoles"] as JsonArray)?.Select(role => role?.ToString()).FirstOrDefault(role => role != "*");
    }

    /// <summary>Only the first part of each ID is right for certain, because the URL may name the definition itself.</summary>
    private static IEnumerable<(JsonObject Definition, string Id)> DefinitionsIn(JsonNode? node, string above)
    {
        if (node is JsonArray list) return list.SelectMany(item => DefinitionsIn(item, above));
        if (node is not JsonObject one) return [];

        var id = ServiceIds.Resolve(one["id"]?.ToString() ?? "", above);
        var isWork = (one["cmd"] ?? one["args"] ?? one["container"] ?? one["containers"]) is not null;
        return isWork ? [(one, id)] : Members.SelectMany(field => DefinitionsIn(one[field], id));
    }
}
