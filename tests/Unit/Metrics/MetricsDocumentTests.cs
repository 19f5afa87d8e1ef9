using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Text;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.Metrics;
using MesosOrleans.Silo.Telemetry;
using MesosOrleans.Web;
using Xunit;

namespace MesosOrleans.Tests.Unit.Metrics;

/// <summary>docs/reference/metrics.md is made from the instruments: UPDATE_GOLDEN=1 writes it anew.</summary>
public sealed class MetricsDocumentTests
{
    private const string Begin = "<!-- made from the instruments by MetricsDocumentTests -->";

    private static readonly string Path = Document();

    [Fact]
    public void The_document_is_as_the_instruments_are()
    {
        var text = File.ReadAllText(Path);
        var expected = text[..(text.IndexOf(Begin, StringComparison.Ordinal) + Begin.Length)] + "\n\n" + Tables();
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(Path, expected);
        }

        Assert.Equal(expected, File.ReadAllText(Path));
    }

    [Fact]
    public void Every_key_of_mesos_has_an_instrument_or_follows_from_two()
    {
        var keys = Silo().Concat(Agent()).Select(instrument => MetricNames.KeyOf(instrument.Name)).ToHashSet(StringComparer.Ordinal);

        Assert.Equal(
            ["master/cpus_percent", "master/disk_percent", "master/mem_percent"],
            MetricNames.Keys.Concat(LaterMetricNames.Keys).Where(key => !keys.Contains(key)).Order(StringComparer.Ordinal));
        Assert.Equal(71, MetricNames.Keys.Count);
        Assert.All(MetricRemarks.ByKey.Keys, key => Assert.True(MetricNames.Keys.Contains(key) || key.StartsWith("scheduler/", StringComparison.Ordinal), key));
    }

    [Fact]
    public void Every_instrument_says_what_it_is() => Assert.All(Silo().Concat(Agent()), instrument => Assert.False(string.IsNullOrEmpty(instrument.Description), instrument.Name));

    private static string Document([CallerFilePath] string test = "") =>
        System.IO.Path.GetFullPath("../../../docs/reference/metrics.md", System.IO.Path.GetDirectoryName(test)!);

    private static string Tables()
    {
        var text = new StringBuilder();
        Table(text, "Instruments of a silo", Silo());
        Table(text, "Instruments of an agent", Agent());
        text.Append("## Keys of Mesos 0.19\n\n| Key | Here |\n| --- | --- |\n");
        var agent = MetricsView.Metrics.Select(metric => "slave/" + metric.Name);
        foreach (var key in MetricNames.Keys.Concat(agent).Append("scheduler/event_queue_size").Order(StringComparer.Ordinal))
        {
            text.Append($"| `{key}` | {MetricRemarks.ByKey.GetValueOrDefault(key, "same")} |\n");
        }

        return text.ToString();
    }

    private static void Table(StringBuilder text, string title, IReadOnlyList<Instrument> instruments)
    {
        text.Append($"## {title}\n\n| Instrument | Prometheus | Kind | What it says |\n| --- | --- | --- | --- |\n");
        foreach (var instrument in instruments)
        {
            text.Append($"| `{instrument.Name}` | `{Prometheus(instrument)}` | {Kind(instrument)} | {instrument.Description} |\n");
        }

        text.Append('\n');
    }

    private static string Kind(Instrument instrument) => instrument.GetType().Name.Split('`')[0] switch
    {
        "Counter" or "ObservableCounter" => "counter",
        "Histogram" => "histogram, seconds",
        _ => "gauge",
    };

    private static string Prometheus(Instrument instrument)
    {
        var name = instrument.Name.Replace('.', '_').Replace('/', '_');
        var unit = instrument.Unit switch { "s" => "_seconds", "By" => "_bytes", _ => "" };
        return name + unit + (Kind(instrument) == "counter" ? "_total" : "");
    }

    private static List<Instrument> Silo() => Published(() =>
    {
        var meters = Meters.Factory();
        var masters = new MasterInstruments(meters);
        _ = new RegistrarInstruments(meters, masters, TimeProvider.System);
        _ = new ProcessInstruments(meters, () => TimeSpan.Zero, () => false);
        _ = new LimitInstruments(meters);
        _ = new SecurityInstruments(meters);
        _ = new MesosOrleans.Silo.Links.LinkInstruments(meters, () => 0);
        TlsInstruments.Publish(meters, null, TimeProvider.System);
        _ = new MesosOrleans.Silo.Services.ServiceInstruments(meters);
        _ = new MesosOrleans.Silo.Problems.ProblemInstruments(meters, () => throw new TimeoutException(), TimeProvider.System);
        _ = new MaintenanceInstruments(meters, TimeProvider.System);
    });

    private static List<Instrument> Agent() => Published(() =>
    {
        _ = Meters.Agent();
        _ = new MesosOrleans.AgentHost.Telemetry.FailureInstruments(Meters.Factory());
        new MesosOrleans.AgentHost.Routes.RouterInstruments(Meters.Factory()).Show([new("/web", 0, 0, 0, 0, 0, [])]);
        _ = new LimitInstruments(Meters.Factory());
        TlsInstruments.Publish(Meters.Factory(), null, TimeProvider.System);
    });

    private static List<Instrument> Published(Action make)
    {
        var found = new List<Instrument>();
        var own = Environment.CurrentManagedThreadId;
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, _) =>
            {
                if (Environment.CurrentManagedThreadId == own && instrument.Meter.Name.StartsWith("MesosOrleans.", StringComparison.Ordinal) && _collecting)
                    found.Add(instrument);
            },
        };
        listener.Start();
        _collecting = true;
        make();
        _collecting = false;
        return [.. found.OrderBy(instrument => instrument.Name, StringComparer.Ordinal)];
    }

    [ThreadStatic]
    private static bool _collecting;
}
