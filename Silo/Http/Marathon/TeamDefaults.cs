using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Security;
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
            if (Accepted(definition) is null) Fill(definition, "role", Only(member?.Roles) ?? TeamOf(view, id)?.Name);
            if (view.GroupOf(request.Principal) is not null) PassUsersToImages(definition, member!);

            var team = TeamOf(view, definition["role"]?.ToString() ?? "");
            Fill(definition, "user", Only(member?.UnixUsers) ?? team?.UnixUser);
        }

        return body;
    }

    private static StoredTeam? TeamOf(AccessView view, string path) => view.TeamWithGroup(TeamNames.FirstPartOf(path));

    private static string? Only(string[]? values) => values is [var only] ? only : null;

    private static void Fill(JsonObject definition, string field, string? value)
    {
        if (value is not null) definition[field] ??= value;
    }

    /// <summary>A member who names a user that is not its own means one of the image's, as under Docker.</summary>
    private static void PassUsersToImages(JsonObject definition, StoredUser member)
    {
        if ((definition["container"] as JsonObject)?["docker"] is JsonObject) PassUser(definition, "env", member);

        var containers = (definition["containers"] as JsonArray ?? []).OfType<JsonObject>();
        foreach (var container in containers.Where(one => one["image"] is not null)) PassUser(container, "environment", member);
    }

    private static void PassUser(JsonObject owner, string variablesField, StoredUser member)
    {
        if (owner["user"] is not JsonValue user || member.UnixUsers.Contains(user.ToString())) return;
        if ((owner[variablesField] ??= new JsonObject()) is not JsonObject variables) return;

        variables[ContainerSupport.UserVariable] = user.ToString();
        owner.Remove("user");
    }

    private static JsonNode? Accepted(JsonObject definition) =>
        ((definition["scheduling"] as JsonObject)?["placement"] as JsonObject ?? definition)["acceptedResourceRoles"];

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
