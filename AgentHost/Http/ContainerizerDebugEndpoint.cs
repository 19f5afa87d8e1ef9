using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Http;
using MesosOrleans.Http.Later;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http;

/// <summary>Shows which containers are stuck, and in which operation (Mesos 1.11 <c>src/slave/http.cpp</c>).</summary>
internal static class ContainerizerDebugEndpoint
{
    public const string Route = "/slave(1)/containerizer/debug";

    public static void MapContainerizerDebug(this IEndpointRouteBuilder app, ContainerRunsService containers, ExecutorService executors) =>
        app.Map(Route, async (HttpContext http, string? jsonp) =>
        {
            if (JsonResult.ProblemOf(jsonp) is { } problem)
            {
                await problem.ExecuteAsync(http);
                return;
            }

            var all = containers.Pending().ToList();
            var rights = AgentView.RightsOf(http);
            var shown = executors.Read(machine => all.FindAll(pending => new AgentView(machine, rights).Shows(pending.Container)));
            using var body = JsonBody.Begin(http, jsonp);
            var json = body.Json;
            json.WriteStartObject();
            json.WriteArray("pending", shown, pending =>
            {
                json.WriteStartObject();
                json.WriteString("operation", $"containerizer::{pending.Operation}");
                json.WriteStartObject("args");
                json.WriteString("containerId", pending.Container.Value);
                json.WriteEndObject();
                json.WriteEndObject();
            });
            json.WriteEndObject();
            await body.End();
        }).WithAccess(HttpAccess.Read).WithHelp(Route, "The containers that are being launched, updated or destroyed.");
}
