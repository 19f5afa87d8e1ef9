using System.Text;
using MesosOrleans.AgentHost.Telemetry;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http;

/// <summary><c>/metrics</c>. A reader from whom the ACLs hide some work gets only the <see cref="MachineSeries"/>.</summary>
internal static class PrometheusEndpoint
{
    private const string Path = "/metrics";

    public static void MapPrometheus(this IEndpointRouteBuilder app) =>
        app.MapPrometheusScrapingEndpoint(Path, meterProvider: null, scrape => scrape.Use(Filter), optionsName: null)
            .WithAccess(RouteAccess.Metrics).WithHelp(Path, "The instruments of this agent in the text format of Prometheus.");

    private static async Task Filter(HttpContext http, RequestDelegate export)
    {
        if (!AgentView.RightsOf(http).HidesAny)
        {
            await export(http);
            return;
        }

        var exposition = await Capture(http, export);
        http.Response.ContentLength = null;
        await http.Response.WriteAsync(MachineSeries.Select(exposition), http.RequestAborted);
    }

    private static async Task<string> Capture(HttpContext http, RequestDelegate export)
    {
        // Without these headers, the exporter writes plain text.
        http.Request.Headers.Remove("Accept");
        http.Request.Headers.Remove("Accept-Encoding");
        var body = http.Response.Body;
        using var buffer = new MemoryStream();
        http.Response.Body = buffer;
        try
        {
            await export(http);
            return Encoding.UTF8.GetString(buffer.ToArray());
        }
        finally
        {
            http.Response.Body = body;
        }
    }
}
