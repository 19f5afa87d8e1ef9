using System.Diagnostics.Metrics;
using MesosOrleans.Http;
using MesosOrleans.Metrics;
using MesosOrleans.Silo.Http;
using MesosOrleans.Web;
using OpenTelemetry.Metrics;

namespace MesosOrleans.Silo.Telemetry;

/// <summary>Collects the instruments: for Prometheus at <c>/metrics</c>, under Mesos's names at <c>/metrics/snapshot</c>.</summary>
internal static class TelemetryHosting
{
    /// <summary>Its series are one for each endpoint, method and answer.</summary>
    private const string Requests = "Microsoft.AspNetCore.Hosting";

    /// <summary>Orleans's counters that count each message once more, at a price.</summary>
    private static readonly string[] Repetitions = ["orleans-directory-lookups-local-", "orleans-directory-lookups-cache-", "orleans-messaging-rerouted"];

    public static IServiceCollection AddMesosTelemetry(this IServiceCollection services)
    {
        services.AddMetrics();
        services.AddSingleton(_ =>
            new SnapshotReader(KeyOf, MasterInstruments.MeterName, ProcessInstruments.MeterName, LimitInstruments.MeterName));
        services.AddSingleton<ClusterMetrics>();
        services.AddSingleton(Instruments);
        services.AddSingleton<SecurityInstruments>();
        services.AddHostedService<InstrumentPrimer>();
        services.AddSingleton<MaintenanceInstruments>();
        services.AddHostedService<MaintenanceMetricsService>();
        services.AddOpenTelemetry().WithMetrics(static metrics => metrics
            .AddMeter(TlsInstruments.MeterName, Problems.ProblemInstruments.MeterName, SecurityInstruments.MeterName)
            .AddMeter(Links.LinkInstruments.MeterName)
            .AddMeter(MasterInstruments.MeterName, ProcessInstruments.MeterName, LimitInstruments.MeterName, "System.Runtime", "Microsoft.Orleans", Requests)
            .LimitSeries(unlimited: Requests, Repetitions)
            .AddPrometheusExporter());
        return services;
    }

    private static string KeyOf(string instrument, IReadOnlyDictionary<string, object?>? tags) =>
        tags is null ? MetricNames.KeyOf(instrument)
        : tags.GetValueOrDefault("resource") is string resource ? $"{MetricNames.KeyOf(instrument)}/{resource}"
        : LaterMetricNames.KeyOf(instrument, tags) ?? MetricNames.KeyOf(instrument);

    private static ProcessInstruments Instruments(IServiceProvider services)
    {
        var (silo, leadership, time) = (services.GetRequiredService<SiloFacts>(), services.GetRequiredService<Leadership>(), services.GetRequiredService<TimeProvider>());
        return new ProcessInstruments(services.GetRequiredService<IMeterFactory>(), () => time.GetUtcNow() - silo.StartedAt, () => leadership.Elected);
    }
}
