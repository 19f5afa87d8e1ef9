using System.Collections.Immutable;
using MesosOrleans.Http;
using MesosOrleans.Quota;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

/// <summary><c>/master/roles.json</c>, and <c>/master/roles</c> in the form of Mesos 1.x.</summary>
internal static class RolesEndpoint
{
    private static readonly RolesJson Json = new(new(RolesJson.Default.Options) { Encoder = JsonAnswer.Options().Encoder });

    public static void MapRoles(this WebApplication app)
    {
        Map(app, "/master/roles.json", ReadFlat);
        Map(app, "/master/roles", Read);
    }

    /// <summary>The roles; without frameworks while nobody leads.</summary>
    public static async Task<ImmutableArray<RoleView>> Read(ClusterReader cluster, CancellationToken cancelled)
    {
        var usage = cluster.ReadUsage(cancelled);
        var roles = await ReadAll(cluster, usage, cancelled);
        return [.. RoleView.Complete(roles, await usage).Where(role => cluster.Filter.ShowsRole(role.Name))];
    }

    private static async Task<ImmutableArray<RoleView>> ReadFlat(ClusterReader cluster, CancellationToken cancelled) =>
        (await ReadAll(cluster, cluster.ReadUsage(cancelled), cancelled)).RemoveAll(role => !cluster.Filter.ShowsRole(role.Name));

    private static async Task<ImmutableArray<RoleView>> ReadAll(
        ClusterReader cluster, Task<UsageReport?> usage, CancellationToken cancelled)
    {
        var roles = RoleView.Of(
            await cluster.ReadWeights(cancelled),
            await cluster.ReadRegistry(cancelled) is { } registry ? await cluster.FirstPages(registry, cancelled) : []);
        return RoleView.WithExecutors(roles, await usage);
    }

    private static void Map(WebApplication app, string path, Func<ClusterReader, CancellationToken, Task<ImmutableArray<RoleView>>> read) =>
        app.Map(path, async Task<IResult> (ClusterReader cluster, string? jsonp, CancellationToken cancelled) =>
            JsonResult.ProblemOf(jsonp) ?? JsonResult.Of(
                new RolesDocument([.. (await read(cluster, cancelled)).Select(Document)]), Json.RolesDocument, jsonp))
            .WithAccess(HttpAccess.Read).WithHelp(
            path,
            "The roles with their weights, frameworks and allocated resources.",
            "jsonp=NAME: wraps the answer in NAME(...);");

    private static RoleDocument Document(RoleView role)
    {
        RoleDocument document = new([.. role.Frameworks.Select(id => id.Value)], role.Name, ResourcesDocument.Of(role.Held), role.Weight);
        return role.Usage is not { } usage ? document : document with
        {
            Allocated = Sorted(usage.Allocated),
            Offered = Sorted(usage.Offered),
            Reserved = Sorted(usage.Reserved),
            Quota = new(role.Name, Sorted(usage.Quota.Guarantees), Sorted(usage.Quota.Limits), Sorted(usage.Consumed)),
        };
    }

    private static SortedDictionary<string, double> Sorted(IDictionary<string, double> amounts) => new(amounts, StringComparer.Ordinal);
}
