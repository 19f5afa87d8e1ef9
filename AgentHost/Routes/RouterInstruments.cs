using System.Diagnostics.Metrics;
using System.Globalization;
using MesosOrleans.Routing;

namespace MesosOrleans.AgentHost.Routes;

/// <summary>Shows the router's counts among the agent's metrics. The instruments exist from the first request on.</summary>
internal sealed class RouterInstruments(IMeterFactory meters)
{
    public const string MeterName = "MesosOrleans.Router";

    private ServiceTraffic[]? _traffic;

    public void Show(ServiceTraffic[] traffic)
    {
        if (_traffic is null && traffic is []) return;
        if (Interlocked.Exchange(ref _traffic, traffic) is not null) return;

        var meter = meters.Create(MeterName);
        Count("requests", one => one.Buckets.Sum(), "HTTP requests and TCP connections, by service.");
        Count("errors", one => one.Errors, "Requests that got a 5xx or a broken answer, and connections that reached no copy.");
        Count("rejected", one => one.Rejected, "Errors because the service had --router_max_connections open.");
        Count("retries", one => one.Retries, "Connections that failed and were tried on another copy.");
        Count("latency_seconds", one => one.Seconds, "The time until the headers of answers, or until TCP connections.");
        meter.CreateObservableCounter("router_failures", Failures, null, "Requests and connections that the router failed, by cause.");
        meter.CreateObservableGauge("router_open", () => Each(one => one.Open), null, "Open requests and connections.");

        // OpenTelemetry cannot observe a histogram that another process has counted.
        meter.CreateObservableGauge("router_latency_bucket", Buckets, null, "Requests whose latency was at most 'le' seconds.");

        void Count(string name, Func<ServiceTraffic, double> read, string help) =>
            meter.CreateObservableCounter($"router_{name}", () => Each(read), null, help);
    }

    private IEnumerable<Measurement<double>> Each(Func<ServiceTraffic, double> read) =>
        _traffic!.Select(one => new Measurement<double>(read(one), KeyValuePair.Create("service", (object?)one.Service[1..])));

    private IEnumerable<Measurement<long>> Failures() =>
        from one in _traffic!
        from failure in one.Failures ?? []
        select new Measurement<long>(failure.Value, new("service", one.Service[1..]), new("cause", failure.Key));

    private IEnumerable<Measurement<long>> Buckets() =>
        from one in _traffic!
        from bound in ServiceTraffic.Bounds.Index()
        let text = double.IsFinite(bound.Item) ? bound.Item.ToString(CultureInfo.InvariantCulture) : "+Inf"
        select new Measurement<long>(one.Buckets.Take(bound.Index + 1).Sum(), new("service", one.Service[1..]), new("le", text));
}
