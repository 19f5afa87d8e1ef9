using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http;

/// <summary>What every container uses, no older than <c>--resource_monitoring_interval</c>: <c>/monitor/statistics.json</c>, the same without the ending, and <c>/slave(1)/containers</c>, which names the containers too (both of Mesos 1.x).</summary>
internal static class MonitorEndpoint
{
    public static void MapMonitor(this IEndpointRouteBuilder app, ContainerMonitorService monitor)
    {
        Map("/monitor/statistics.json", MonitorDocument.Of);
        Map("/monitor/statistics", MonitorDocument.Of);
        Map("/slave(1)/containers", MonitorDocument.WithContainer);

        void Map(string path, Func<ContainerUsage, MonitorDocument> document) =>
            app.Map(path, async Task<IResult> (string? jsonp) => JsonResult.ProblemOf(jsonp)
                ?? JsonResult.Of([.. (await monitor.Sample()).Select(document)], MonitorJson.Readable.MonitorDocumentArray, jsonp)).WithHelp(
                path, "What every container uses and may use, measured no longer ago than --resource_monitoring_interval.", "jsonp=NAME: the answer as the script NAME(document);");
    }
}
