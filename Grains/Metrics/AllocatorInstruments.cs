using System.Diagnostics.Metrics;
using MesosOrleans.Allocation;

namespace MesosOrleans.Metrics;

/// <summary>
/// The allocator's metrics (Mesos 1.11 <c>src/master/allocator/mesos/metrics.cpp</c>). Only the silo that hosts the allocator shows
/// gauges, so the cluster's sum is that silo's value.
/// </summary>
internal sealed class AllocatorInstruments
{
    /// <summary>Shares are rounded to multiples of this power of two, so that adding and subtracting them leaves no error.</summary>
    private const double ShareStep = 1.0 / (1L << 32);

    private readonly Counter<long> _runs;
    private readonly UpDownCounter<double> _shares;
    private readonly UpDownCounter<long> _filters;
    private readonly Timing _run;
    private readonly Timing _latency;
    private Dictionary<string, RoleFigures> _roles = [];

    public AllocatorInstruments(Meter meter)
    {
        _runs = meter.CreateCounter<long>("allocator.runs", null, "Runs of the allocator.");
        _shares = meter.CreateUpDownCounter<double>("allocator.dominant_share", null, "The weighted dominant share, by role.");
        _filters = meter.CreateUpDownCounter<long>("allocator.offer_filters", null, "Active offer filters, by role.");
        _run = new Timing(meter, "allocator.run", "duration of an allocation");
        _latency = new Timing(meter, "allocator.run_latency", "wait before an allocation");
        Quota = new QuotaInstruments(meter);
    }

    public QuotaInstruments Quota { get; }

    public void RecordRun(TimeSpan waited, TimeSpan took, DateTimeOffset now)
    {
        _runs.Add(1);
        _latency.Add(waited, now);
        _run.Add(took, now);
    }

    /// <summary>Updates the gauges. The allocator calls this in its own turn, because the collector must not read its state.</summary>
    public void Publish(Dictionary<string, RoleFigures> roles, DateTimeOffset now)
    {
        Move(roles);
        _run.Publish(now);
        _latency.Publish(now);
    }

    public void Clear()
    {
        Move([]);
        Quota.Publish(null);
        _run.Clear();
        _latency.Clear();
    }

    private void Move(Dictionary<string, RoleFigures> roles)
    {
        foreach (var role in roles.Keys.Union(_roles.Keys))
        {
            var (now, before) = (roles.GetValueOrDefault(role), _roles.GetValueOrDefault(role));
            var tag = new KeyValuePair<string, object?>("role", role);
            _shares.Add((Math.Round(now.Share / ShareStep) - Math.Round(before.Share / ShareStep)) * ShareStep, tag);
            _filters.Add(now.Filters - before.Filters, tag);
        }

        _roles = roles;
    }

    /// <summary>A timer of Mesos: the last value, and the statistics of an hour. NaN stands for no value.</summary>
    private sealed class Timing
    {
        private static readonly (string Name, Func<SampleStatistics, double> Read)[] Statistics =
        [
            ("min", all => all.Min), ("max", all => all.Max), ("p50", all => all.P50), ("p90", all => all.P90),
            ("p95", all => all.P95), ("p99", all => all.P99), ("p999", all => all.P999), ("p9999", all => all.P9999),
        ];

        private readonly SampleWindow _window = new(TimeSpan.FromHours(1));
        private volatile SampleStatistics? _shown;
        private double _last = double.NaN;

        public Timing(Meter meter, string name, string subject)
        {
            meter.CreateObservableGauge(name, () => Volatile.Read(ref _last), "s", $"The last {subject}.");
            meter.CreateObservableGauge(name + "/samples", () => _shown?.Count ?? double.NaN, null, $"Samples of the {subject}.");
            foreach (var (part, read) in Statistics)
            {
                meter.CreateObservableGauge(
                    $"{name}/{part}", () => _shown is { } all ? read(all) : double.NaN, "s", $"The {part} {subject} in the last hour.");
            }
        }

        public void Add(TimeSpan value, DateTimeOffset now)
        {
            Volatile.Write(ref _last, value.TotalSeconds);
            _window.Add(value.TotalSeconds, now);
        }

        public void Publish(DateTimeOffset now) => _shown = _window.Read(now);

        public void Clear()
        {
            Volatile.Write(ref _last, double.NaN);
            _shown = null;
        }
    }
}
