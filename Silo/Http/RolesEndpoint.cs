using System.Collections.Immutable;
using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

/// <summary><c>/master/roles.json</c>, and the same without the ending, as Mesos 1.x has it.</summary>
internal static class RolesEndpoint
{
    private static readonly RolesJson Json = new(new(RolesJson.Default.Options) { Encoder = JsonAnswer.Options().Encoder });

    public static void MapRoles(this WebApplication app)
    {
        Map(app, "/master/roles.json");
        Map(app, "/master/roles");
    }

    /// <summary>The roles; without frameworks while nobody leads.</summary>
    public static async Task<ImmutableArray<RoleView>> Read(ClusterReader cluster, CancellationToken cancelled) =>
        RoleView.Of(await cluster.ReadWeights(cancelled), await cluster.ReadRegistry(cancelled) is { } registry ? await cluster.FirstPages(registry, cancelled) : []);

    private static void Map(WebApplication app, string path) =>
        app.Map(path, async Task<IResult> (ClusterReader cluster, string? jsonp, CancellationToken cancelled) =>
            JsonResult.ProblemOf(jsonp) ?? JsonResult.Of(new RolesDocument([.. (await Read(cluster, cancelled)).Select(Document)]), Json.RolesDocument, jsonp)).WithHelp(
            path,
            "The roles with their weights, whose frameworks there are, and what they hold together.",
            "jsonp=NAME: the answer as the script NAME(document);");

    private static RoleDocument Document(RoleView role) => new([.. role.Frameworks.Select(id => id.Value)], role.Name, ResourcesDocument.Of(role.Held), role.Weight);
}
