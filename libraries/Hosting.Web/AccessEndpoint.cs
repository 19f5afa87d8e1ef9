using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MesosOrleans.Http;

namespace MesosOrleans.Web;

/// <summary><c>access.json</c>: every endpoint that this process has, as it is mapped, and who may ask it under <c>--authenticate_http</c>.</summary>
internal static class AccessEndpoint
{
    public static void MapAccess(this WebApplication app, MesosPath paths)
    {
        var path = $"/{paths.Actors[0]}/access.json";
        app.Map(path, static IResult (EndpointDataSource endpoints, string? jsonp) => JsonResult.ProblemOf(jsonp) ?? JsonResult.Of(
            endpoints.Endpoints.OfType<RouteEndpoint>().Select(Of).DistinctBy(one => (one.Route, string.Join(' ', one.Methods))).ToArray(),
            AccessJson.Default.AccessDocumentArray, jsonp)).WithAccess(HttpAccess.Read).WithHelp(
            path, "The access that each endpoint requires when HTTP is authenticated: "
                + "open, read, change, known (any login; the endpoint checks its rights), or nobody.");
    }

    private static AccessDocument Of(RouteEndpoint endpoint) => new(
        endpoint.RoutePattern.RawText ?? "",
        [.. endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? []],
        RouteAccess.Of(endpoint)?.Class.ToString().ToLowerInvariant() ?? "nobody");
}

/// <summary>One endpoint of <c>access.json</c>.</summary>
/// <param name="Route">As it is mapped.</param>
/// <param name="Methods">None: any.</param>
/// <param name="Access">In lower case, as <see cref="HttpAccess"/>.</param>
internal sealed record AccessDocument(
    [property: JsonPropertyName("route")] string Route,
    [property: JsonPropertyName("methods")] ImmutableArray<string> Methods,
    [property: JsonPropertyName("access")] string Access);

/// <summary>The reflection-free JSON of these.</summary>
[JsonSerializable(typeof(AccessDocument[]))]
internal sealed partial class AccessJson : JsonSerializerContext;
