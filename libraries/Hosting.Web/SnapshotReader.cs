using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace MesosOrleans.Web;

internal readonly record struct SnapshotValue(string Key, double Value, bool IsCounter);

/// <summary>
/// Collects meters on demand for <c>/metrics/snapshot</c>, with Mesos's keys and units. It leaves out histograms.
/// It has its own provider, because some instruments that Prometheus collects are costly: Orleans's visit every grain.
/// </summary>
internal sealed class SnapshotReader : IDisposable
{
    private readonly Lock _gate = new();
    private readonly LastValues _values;
    private readonly BaseExportingMetricReader _reader;
    private readonly MeterProvider _provider;

    public SnapshotReader(KeySelector keyOf, params string[] meters)
    {
        _values = new LastValues(keyOf);
        _reader = new BaseExportingMetricReader(_values);
        _provider = Sdk.CreateMeterProviderBuilder()
            // The snapshot is part of Mesos's API, so OTEL_SDK_DISABLED must not turn it off.
            .ConfigureServices(services => services.AddSingleton<IConfiguration>(new ConfigurationBuilder().Build()))
            .AddMeter(meters).LimitSeries().AddReader(_reader).Build();
    }

    /// <summary>Gives the key of a series. The tags are null if it has none.</summary>
    public delegate string KeySelector(string instrument, IReadOnlyDictionary<string, object?>? tags);

    /// <summary>The current finite values. Series with the same key are added up.</summary>
    public IReadOnlyCollection<SnapshotValue> Read()
    {
        lock (_gate)
        {
            _values.Collected = [];
            return _reader.Collect() ? [.. _values.Collected.Values] : throw new InvalidOperationException("cannot collect the metrics");
        }
    }

    public void Dispose()
    {
        // The provider collects once more as it shuts down.
        lock (_gate)
        {
            _provider.Dispose();
            _reader.Dispose();
            _values.Dispose();
        }
    }

    private sealed class LastValues(KeySelector keyOf) : BaseExporter<Metric>
    {
        public Dictionary<string, SnapshotValue> Collected { get; set; } = [];

        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (var metric in batch)
            {
                var isCounter = metric.MetricType is MetricType.LongSum or MetricType.DoubleSum;
                foreach (ref readonly var point in metric.GetMetricPoints())
                {
                    if (ValueOf(metric.MetricType, in point) is { } value && double.IsFinite(value))
                    {
                        var key = KeyOf(metric.Name, in point);
                        var before = Collected.TryGetValue(key, out var known) ? known.Value : 0;
                        Collected[key] = new SnapshotValue(key, before + InUnitOfMesos(value, metric.Unit), isCounter);
                    }
                }
            }

            return ExportResult.Success;
        }

        /// <summary>Mesos uses milliseconds and megabytes.</summary>
        private static double InUnitOfMesos(double value, string unit) => unit switch
        {
            "s" => value * 1000,
            "By" => value / (1 << 20),
            _ => value,
        };

        private string KeyOf(string instrument, in MetricPoint point)
        {
            Dictionary<string, object?>? tags = null;
            foreach (var tag in point.Tags)
            {
                (tags ??= [])[tag.Key] = tag.Value;
            }

            return keyOf(instrument, tags);
        }

        private static double? ValueOf(MetricType type, in MetricPoint point) => type switch
        {
            MetricType.LongSum or MetricType.LongSumNonMonotonic => point.GetSumLong(),
            MetricType.DoubleSum or MetricType.DoubleSumNonMonotonic => point.GetSumDouble(),
            MetricType.LongGauge => point.GetGaugeLastValueLong(),
            MetricType.DoubleGauge => point.GetGaugeLastValueDouble(),
            _ => null,
        };
    }
}
