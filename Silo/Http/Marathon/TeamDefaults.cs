using System.Text.Json.Nodes;
using MesosOrleans.Silo.Security;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>Gives a member's whole definitions its only role and its only Unix user, so that one file serves every team.</summary>
internal static class TeamDefaults
{
    public static JsonNode? Apply(MarathonRequest request, JsonNode? body)
    {
        var users = request.Http.RequestServices.GetService<SiloIdentity>()?.View.Users ?? [];
        if (users.FirstOrDefault(user => user.Name == request.Principal) is not { } member) return body;
        foreach (var definition in DefinitionsIn(body))
        {
            if (member.Roles is [var role] && Accepted(definition) is null) definition["role"] ??= role;
            if (member.UnixUsers is [var user]) definition["user"] ??= user;
        }

        return body;
    }

    private static JsonNode? Accepted(JsonObject definition) =>
        ((definition["scheduling"] as JsonObject)?["placement"] as JsonObject ?? definition)["acceptedResourceRoles"];

    private static IEnumerable<JsonObject> DefinitionsIn(JsonNode? node) => node switch
    {
        JsonArray list => list.SelectMany(DefinitionsIn),
        JsonObject one when (one["cmd"] ?? one["args"] ?? one["container"] ?? one["containers"]) is not null => [one],
        JsonObject group => new[] { group["apps"], group["pods"], group["groups"], group["jobs"] }.SelectMany(DefinitionsIn),
        _ => [],
    };
}
