using System.Text.Json.Serialization;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Telemetry;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http;

/// <summary><c>/metrics/snapshot</c> and <c>/slave(1)/stats.json</c>: the agent's numbers and its machine's. Every number is there at once, so <c>timeout</c> is only looked at.</summary>
internal static class MetricsEndpoint
{
    /// <summary>The agent's numbers and its machine's, by Mesos's names.</summary>
    public static SortedDictionary<string, double> Read(IServiceProvider services)
    {
        // The first request creates the reader. It misses nothing, because all these instruments are observable.
        var values = services.GetRequiredService<SnapshotReader>().Read().ToDictionary(value => value.Key, value => value.Value);
        var snapshot = new SortedDictionary<string, double>(values, StringComparer.Ordinal);
        foreach (var name in LaterAgentMetrics.Scalars)
        {
            var total = values[$"slave/{name}_total"];
            snapshot[$"slave/{name}_percent"] = total > 0 ? values[$"slave/{name}_used"] / total : 0;
        }

        return snapshot;
    }

    public static void MapMetrics(this IEndpointRouteBuilder app, ExecutorService executors)
    {
        app.Map("/metrics/snapshot", Snapshot).WithAccess(RouteAccess.Metrics)
            .WithHelp("/metrics/snapshot", "The metrics of this agent and its machine as one JSON object of numbers.", SnapshotQuery.Help);
        app.Map("/slave(1)/stats.json", Stats).WithAccess(RouteAccess.Metrics).WithHelp(
            "/slave(1)/stats.json", "The older statistics of this agent, and the metrics.", "jsonp=NAME: wraps the answer in NAME(...);");

        IResult Snapshot(string? timeout, string? jsonp)
        {
            if (SnapshotQuery.ProblemOf(timeout, jsonp, out _) is { } problem)
            {
                return problem;
            }

            return JsonResult.Of(Read(app.ServiceProvider), NumbersJson.Default.SortedDictionaryStringDouble, jsonp);
        }

        IResult Stats(string? jsonp)
        {
            if (JsonResult.ProblemOf(jsonp) is { } problem)
            {
                return problem;
            }

            var snapshot = Read(app.ServiceProvider);
            var stats = executors.Read(machine => MetricsView.Stats(machine, snapshot));
            return JsonResult.Of(stats, StatsJson.Default.SortedDictionaryStringObject, jsonp);
        }
    }
}

[JsonSerializable(typeof(SortedDictionary<string, object>))]
[JsonSerializable(typeof(double))]
[JsonSerializable(typeof(string))]
internal sealed partial class StatsJson : JsonSerializerContext;
