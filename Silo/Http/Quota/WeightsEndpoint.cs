using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Http.Operators;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Web;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Http.Quota;

/// <summary><c>/master/weights</c> (Mesos 1.11, <c>src/master/weights_handler.cpp</c>).</summary>
internal static class WeightsEndpoint
{
    public const string Path = "/master/weights";

    public static void Map(WebApplication app) => app.Map(Path, Answer)
        .WithAccess(HttpAccess.Read).WithAccessFor(HttpMethods.Put, HttpAccess.Known).WithHelp(
            Path,
            "GET lists the roles' weights other than 1. PUT changes those in its body, such as [{\"role\": \"ads\", \"weight\": 2}].");

    private static async Task Answer(HttpContext http, ClusterReader cluster, OperatorWrites writes, string? jsonp)
    {
        if (HttpMethods.IsGet(http.Request.Method))
        {
            var weights = (await cluster.ReadWeights(http.RequestAborted)).Where(role => role.Value != 1)
                .OrderBy(role => role.Key, StringComparer.Ordinal).Select(role => new WeightDocument(role.Key, role.Value));
            await JsonResult.Of([.. weights], RolesJson.Default.WeightDocumentArray, jsonp).ExecuteAsync(http);
        }
        else if (!HttpMethods.IsPut(http.Request.Method))
        {
            await JsonExchange.RefuseMethod(http, "GET", "PUT");
        }
        else if (await Read(http) is { } weights)
        {
            await writes.SetWeights(http, weights);
        }
    }

    private static async Task<ImmutableArray<WeightPart>?> Read(HttpContext http)
    {
        try
        {
            return JsonRequest.ReadArray(WeightPartCodec.Instance, await http.ReadBytes(), http.Request.ContentType ?? "");
        }
        catch (Exception e) when (e is JsonException or MessageException)
        {
            await ApiCall.Refuse(http, StatusCodes.Status400BadRequest, $"Failed to parse update weights request JSON: {e.Message}");
            return null;
        }
    }
}
