using MesosOrleans.Http;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Silo.Telemetry;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

/// <summary><c>/master/state.json</c>. It goes out while the grains are read (<see cref="PagedFrameworks"/>).</summary>
internal static class StateEndpoint
{
    public static void MapState(this WebApplication app) =>
        app.Map("/master/state.json", Answer).WithAccess(HttpAccess.Read).WithHelp(
            "/master/state.json",
            "The masters, slaves, frameworks, tasks and offers as one JSON document.",
            "jsonp=NAME: wraps the answer in NAME(...);");

    private static async Task Answer(HttpContext http, SiloFacts silo, ClusterReader cluster, ClusterMetrics metrics, TimeProvider time, string? jsonp)
    {
        if (JsonResult.ProblemOf(jsonp) is { } problem)
        {
            await problem.ExecuteAsync(http);
            return;
        }

        var head = await cluster.ReadHead(http.RequestAborted);
        var counts = await metrics.Read(ClusterMetrics.Patience);
        using var body = JsonBody.Begin(http, jsonp);
        var frameworks = new PagedFrameworks(cluster, time, body, http.RequestAborted);
        var state = new StateWriter(body.Json, silo.VisibleTo(http), head, counts);
        var writer = new FrameworkWriter(body.Json) { Executors = await frameworks.Executors(head) };
        state.Begin();
        await frameworks.Completed(head.Registry, writer);
        state.BeginFrameworks();
        await frameworks.Live(head.Registry, writer);
        state.BeginSlaves();
        await frameworks.Each(head.Slaves, state.Slave);
        state.End();
        await body.End();
    }
}
