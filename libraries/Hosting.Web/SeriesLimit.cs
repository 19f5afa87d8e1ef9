using OpenTelemetry.Metrics;

namespace MesosOrleans.Web;

/// <summary>How many series an instrument may have: one for each set of values that its tags take.</summary>
internal static class SeriesLimit
{
    /// <summary>Kinds of grains, methods, reasons: some dozens. What comes beyond is counted together, under the tag <c>otel_metric_overflow</c>.</summary>
    private const int SeriesMax = 256;

    /// <summary>OpenTelemetry takes the room for all of them at the start: for its own limit of 2,000 that was 50 MB of a silo, which has 300 instruments.</summary>
    /// <param name="metrics">What is told.</param>
    /// <param name="unlimited">The meter whose instruments keep OpenTelemetry's own limit.</param>
    /// <param name="dropped">Instruments whose names begin with one of these have no series at all, and cost nothing.</param>
    public static MeterProviderBuilder LimitSeries(this MeterProviderBuilder metrics, string? unlimited = null, params string[] dropped) => metrics.AddView(instrument =>
        dropped.Any(beginning => instrument.Name.StartsWith(beginning, StringComparison.Ordinal)) ? MetricStreamConfiguration.Drop
        : instrument.Name.EndsWith("_bucket", StringComparison.Ordinal) ? new MetricStreamConfiguration { CardinalityLimit = 20_000 }
        : instrument.Meter.Name == unlimited || instrument.Name.Split('.')[0] is "service" or "job" ? null
        : new MetricStreamConfiguration { CardinalityLimit = SeriesMax });
}
