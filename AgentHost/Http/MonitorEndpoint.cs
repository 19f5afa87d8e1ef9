using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http;

/// <summary>What every container uses, no older than <c>--resource_monitoring_interval</c>: <c>/monitor/statistics.json</c>, the same without the ending, and <c>/slave(1)/containers</c>, which names the containers too (both of Mesos 1.x).</summary>
internal static class MonitorEndpoint
{
    public static void MapMonitor(this IEndpointRouteBuilder app, ContainerMonitorService monitor, ExecutorService executors)
    {
        Map("/monitor/statistics.json", MonitorDocument.Of);
        Map("/monitor/statistics", MonitorDocument.Of);
        Map("/slave(1)/containers", usage =>
            MonitorDocument.WithContainer(usage, executors.Read(machine => machine.Table.Find(usage.Spec.Id)?.ContainerStatus)));

        void Map(string path, Func<ContainerUsage, MonitorDocument> document) =>
            app.Map(path, async Task<IResult> (HttpRequest request, string? jsonp) => JsonResult.ProblemOf(jsonp)
                ?? JsonResult.Of([.. (await Sample(request)).Select(document)], MonitorJson.Readable.MonitorDocumentArray, jsonp))
                    .WithAccess(HttpAccess.Read).WithHelp(
                path, "Each container's usage and limits, at most --resource_monitoring_interval old.",
                "container_id=ID: only this container. jsonp=NAME: wraps the answer in NAME(...);");

        async Task<IEnumerable<ContainerUsage>> Sample(HttpRequest request)
        {
            var (all, rights) = (await monitor.Sample(), AgentView.RightsOf(request.HttpContext));
            var shown = executors.Read(machine => all.RemoveAll(usage => !new AgentView(machine, rights).Shows(usage.Spec.Id)));
            return shown.Where(usage => request.Query["container_id"] is not [.., var id] || usage.Spec.Id.Value == id);
        }
    }
}
