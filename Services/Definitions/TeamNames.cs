using System.Text.Json.Nodes;

namespace MesosOrleans.Services.Definitions;

/// <summary>
/// Resolves a member's names in its team's group, so that each team can have a <c>web</c>. A name stays as it is if it begins with that
/// group, or with a name under which the team has work from before it was a team.
/// </summary>
/// <param name="team">Also the name of its group.</param>
/// <param name="outerNames">The first parts of the IDs of that earlier work.</param>
internal sealed class TeamNames(string team, IReadOnlyCollection<string> outerNames)
{
    private static readonly string[] Members = ["apps", "pods", "groups", "jobs"], References = ["dependencies", "after"];

    public static string FirstPartOf(string id) => id.TrimStart('/').Split('/')[0];

    /// <summary>Takes and returns an absolute ID.</summary>
    public string Qualify(string id) => FirstPartOf(id) is var first && (first == "" || first == team || outerNames.Contains(first))
        ? id
        : $"/{team}{id}";

    /// <summary>Rewrites the names in a document of apps, pods, groups or jobs.</summary>
    /// <param name="document">It is changed.</param>
    /// <param name="written">The ID that the request means as it is written, or null if only the document has one.</param>
    public void Qualify(JsonNode? document, string? written)
    {
        foreach (var node in ObjectsIn(document))
        {
            // An ID that contradicts the URL stays, so that it is refused.
            var named = TextOf(node["id"]);
            var id = written ?? ServiceIds.Resolve(named ?? "");
            if (named is not null && (ServiceIds.Resolve(named) == id || named.StartsWith('/')))
                Rename(node, ServiceIds.Resolve(named), Qualify(ServiceIds.Resolve(named)));

            QualifyInside(node, id);
        }
    }

    private static IEnumerable<JsonObject> ObjectsIn(JsonNode? node) => node switch
    {
        JsonArray list => list.OfType<JsonObject>(),
        JsonObject { Count: 1 } answer when answer["app"] is JsonObject app => [app],
        JsonObject one => [one],
        _ => [],
    };

    private static string? TextOf(JsonNode? node) => node is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;

    private static void Rename(JsonObject node, string present, string wanted)
    {
        if (present != wanted) node["id"] = wanted;
    }

    private static void Rewrite(JsonNode? names, Func<string, string> change)
    {
        if (names is not JsonArray list) return;

        for (var i = 0; i < list.Count; i++)
        {
            if (TextOf(list[i]) is { } name) list[i] = change(name);
        }
    }

    private static string ResolveUse(string name, string group) =>
        ServiceIds.Resolve(name, RelativeUses.IsRelative(name) ? group : ServiceIds.Root);

    private void QualifyInside(JsonObject node, string written)
    {
        var id = Qualify(written);
        var writtenGroup = ServiceIds.Parent(written);
        var group = ServiceIds.Parent(id);
        foreach (var field in References) Rewrite(node[field], name => QualifyReference(name, writtenGroup, group));
        Rewrite(node["uses"], name => QualifyUse(name, writtenGroup, group));

        foreach (var member in Members.Select(field => node[field]).OfType<JsonArray>().SelectMany(ObjectsIn))
        {
            if (TextOf(member["id"]) is not { } name) continue;

            var writtenMember = ServiceIds.Resolve(name, written);
            Rename(member, ServiceIds.Resolve(name, id), Qualify(writtenMember));
            QualifyInside(member, writtenMember);
        }
    }

    private string QualifyReference(string name, string writtenGroup, string group)
    {
        var target = Qualify(ServiceIds.Resolve(name, writtenGroup));
        return ServiceIds.Resolve(name, group) == target ? name : target;
    }

    /// <summary>A relative name gives the variables that the file expects, such as <c>DB_HOST</c> for <c>db</c>.</summary>
    private string QualifyUse(string name, string writtenGroup, string group)
    {
        var written = ResolveUse(name, writtenGroup);
        var target = Qualify(written);
        if (ResolveUse(name, group) == target) return name;
        if (target == written || FirstPartOf(group) != team) return target;

        var depth = group.Count(letter => letter == '/') - 1;
        return (depth == 0 ? "." : string.Join('/', Enumerable.Repeat("..", depth))) + written;
    }
}
