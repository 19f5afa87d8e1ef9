using System.Text.Json;
using MesosOrleans.Http;
using MesosOrleans.Http.Later;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Silo.Services;
using MesosOrleans.Silo.Telemetry;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http.Later;

/// <summary>
/// What tools of Mesos 1.x ask a master for, without <c>.json</c>: <c>/state</c>, <c>/state-summary</c>, <c>/frameworks</c> and <c>/slaves</c>. Each goes out while the grains are read
/// (<see cref="PagedFrameworks"/>).
/// </summary>
internal static class LaterEndpoints
{
    private const string Jsonp = "jsonp=NAME: wraps the answer in NAME(...);";

    public static void MapLater(this WebApplication app)
    {
        Map(app, "state", "The masters, slaves, frameworks, tasks and offers as Mesos 1.x shows them.", State);
        Map(app, "state-summary", "Slaves and frameworks with how many tasks of each state they have.", Summary);
        Map(app, "frameworks", "The frameworks with their tasks and offers as Mesos 1.x shows them.", Frameworks, RegistryFilter.Framework);
        Map(app, "slaves", "The slaves as Mesos 1.x shows them.", Slaves, RegistryFilter.Slave);
        Map(app, "reservations", "Dynamic reservations and volumes, with their makers and use.",
            document => Reservations(document, app.Services.GetRequiredService<IGrainFactory>()), RegistryFilter.Slave);
    }

    private static void Map(WebApplication app, string route, string summary, Func<Document, Task> write, RegistryFilter? filter = null)
    {
        var path = "/master/" + route;
        app.Map(path, async (HttpContext http, ClusterReader cluster, SiloFacts silo, ClusterMetrics metrics, TimeProvider time, string? jsonp) =>
        {
            if (JsonResult.ProblemOf(jsonp) is { } problem)
            {
                await problem.ExecuteAsync(http);
                return;
            }

            var registry = await cluster.ReadRegistry(http.RequestAborted);
            var head = await cluster.ReadHead(filter?.Apply(registry, http.Request) ?? registry, http.RequestAborted);
            using var body = JsonBody.Begin(http, jsonp);
            await write(new Document(
                silo.VisibleTo(http), metrics, head, new PagedFrameworks(cluster, time, body, http.RequestAborted), body.Json));
            body.Json.WriteEndObject();
            await body.End();
        }).WithAccess(HttpAccess.Read).WithHelp(path, summary, filter?.Help + Jsonp);
    }

    private static async Task State(Document document)
    {
        LaterState.Begin(document.Json, document.Silo, document.Head, await document.Metrics.Read(ClusterMetrics.Patience));
        await WriteSlaves(document, isFull: false);
        await WriteFrameworks(document);
        document.WriteNone("orphan_tasks");
    }

    private static Task Frameworks(Document document)
    {
        document.Json.WriteStartObject();
        return WriteFrameworks(document);
    }

    private static async Task Slaves(Document document)
    {
        document.Json.WriteStartObject();
        await WriteSlaves(document, isFull: true);
        document.Json.WriteStartArray("unreachable_slaves");
        await document.Frameworks.Each(LaterState.Unreachable(document.Head), slave => LaterState.WriteSlave(document.Json, slave));
        document.Json.WriteEndArray();
    }

    private static async Task Reservations(Document document, IGrainFactory grains)
    {
        var owners = await VolumeOwners.Read(grains, document.Head.Slaves);
        document.Json.WriteStartObject();
        document.Json.WriteStartArray("reservations");
        await document.Frameworks.Each(document.Head.Slaves, slave => ReservationRows.Write(document.Json, slave, owners));
        document.Json.WriteEndArray();
        document.Json.WriteStartArray("absent_hostnames");
        await document.Frameworks.Each(
            LaterState.Unreachable(document.Head).Concat(LaterState.Recovered(document.Head)),
            slave => document.Json.WriteStringValue(slave.Info.Hostname));
        document.Json.WriteEndArray();
    }

    private static async Task Summary(Document document)
    {
        var (silo, _, head, frameworks, json) = document;
        var summary = new SummaryWriter(json, await frameworks.Executors(head));
        json.WriteStartObject();
        json.WriteString("hostname", silo.Hostname);
        if (silo.Cluster is not null)
        {
            json.WriteString("cluster", silo.Cluster);
        }

        json.WriteStartArray("frameworks");
        await frameworks.Live(head.Registry, summary);
        json.WriteEndArray();
        json.WriteStartArray("slaves");
        await frameworks.Each(head.Slaves, summary.Slave);
        json.WriteEndArray();
    }

    private static async Task WriteSlaves(Document document, bool isFull)
    {
        var (_, _, head, frameworks, json) = document;
        json.WriteStartArray("slaves");
        await frameworks.Each(head.Slaves, slave => LaterState.WriteSlave(json, slave, isFull));
        json.WriteEndArray();
        json.WriteStartArray("recovered_slaves");
        await frameworks.Each(LaterState.Recovered(head), slave => LaterState.WriteSlave(json, slave));
        json.WriteEndArray();
    }

    private static async Task WriteFrameworks(Document document)
    {
        var (_, _, head, frameworks, json) = document;
        var writer = new LaterFrameworkWriter(json, await frameworks.Executors(head));
        json.WriteStartArray("frameworks");
        await frameworks.Live(head.Registry, writer);
        json.WriteEndArray();
        json.WriteStartArray("completed_frameworks");
        await frameworks.Completed(head.Registry, writer);
        json.WriteEndArray();
        document.WriteNone("unregistered_frameworks");
    }

    /// <summary>A document in the making.</summary>
    private sealed record Document(SiloFacts Silo, ClusterMetrics Metrics, ClusterHead Head, PagedFrameworks Frameworks, Utf8JsonWriter Json)
    {
        /// <summary>What 1.x has beside the others and is always empty there too.</summary>
        public void WriteNone(string list)
        {
            Json.WriteStartArray(list);
            Json.WriteEndArray();
        }
    }
}
