using System.Diagnostics.Metrics;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.Hosting;

namespace MesosOrleans.AgentHost.Telemetry;

/// <summary>The agent's instruments, which both <c>/metrics</c> and <c>/metrics/snapshot</c> show.</summary>
internal sealed class AgentInstruments
{
    /// <summary>The meter that OpenTelemetry collects.</summary>
    public const string MeterName = "MesosOrleans.Agent";

    private static readonly InstrumentAdvice<double> Buckets = new() { HistogramBucketBoundaries = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300] };

    /// <param name="meters">Makes the meter.</param>
    /// <param name="take">Takes a reading for a metric of Mesos 0.19.</param>
    /// <param name="later">Finds the metrics of Mesos 1.x.</param>
    public AgentInstruments(IMeterFactory meters, Func<MetricsView.Reading, double> take, Func<LaterAgentMetrics> later)
    {
        var meter = meters.Create(MeterName);
        MetricsView.AddTo(meter, take);
        LaterAgentMetrics.AddTo(meter, later);
        MachineInstruments.AddTo(meter);
        ContainerStart = meter.CreateHistogram(
            "mesos.container.start.duration", "s", "Time to start a container, including fetching.", tags: null, Buckets);
    }

    public Histogram<double> ContainerStart { get; }

    /// <summary>Creates the instrument for a key of the snapshot.</summary>
    public static void Observe(Meter meter, string key, bool isCounter, string description, Func<double> read)
    {
        if (isCounter)
            meter.CreateObservableCounter(key.Replace('/', '.'), read, null, description);
        else
            meter.CreateObservableGauge(key.Replace('/', '.'), read, null, description);
    }

    /// <summary>An instrument's key in the snapshot. Prometheus reserves the suffix <c>_total</c> for counters.</summary>
    public static string KeyOf(string instrument) =>
        instrument.Replace('.', '/') + (LaterAgentMetrics.Scalars.Contains(instrument.Split('.')[^1]) ? "_total" : "");
}
