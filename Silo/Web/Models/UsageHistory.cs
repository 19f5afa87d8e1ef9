using System.Globalization;
using MesosOrleans.Protocol;

namespace MesosOrleans.Pages;

/// <summary>A container's use of CPU and memory over the last ten minutes, by the agent's clock.</summary>
internal sealed class UsageHistory
{
    private ResourceStatistics? _last;

    public UsageSeries Cpus { get; } = new();

    public UsageSeries MemoryBytes { get; } = new();

    public void Add(ResourceStatistics sample)
    {
        // An agent repeats its sample within --resource_monitoring_interval.
        if (sample.Timestamp == _last?.Timestamp)
        {
            return;
        }

        if (sample.Timestamp > _last?.Timestamp && CpuSeconds(sample) - CpuSeconds(_last) is { } used)
        {
            // Without cgroups the counter falls when a process leaves the tree.
            Cpus.Add(sample.Timestamp, Math.Max(0, used) / (sample.Timestamp - _last.Timestamp), sample.CpusLimit);
        }

        if ((sample.MemRssBytes ?? sample.MemTotalBytes) is { } bytes)
        {
            MemoryBytes.Add(sample.Timestamp, bytes, sample.MemLimitBytes);
        }

        _last = sample;
    }

    private static double? CpuSeconds(ResourceStatistics sample) => sample.CpusUserTimeSecs + (sample.CpusSystemTimeSecs ?? 0);
}

/// <summary>One graph, in a drawing of 100 by 100 units. The samples fill its width.</summary>
public sealed class UsageSeries
{
    private const int SecondsMax = 600;

    private readonly List<(double At, double Value)> _points = [];

    public double? Limit { get; private set; }

    public double? Current => _points.Count == 0 ? null : _points[^1].Value;

    public double Peak => _points.Select(point => point.Value).DefaultIfEmpty().Max();

    public TimeSpan Length => TimeSpan.FromSeconds(_points.Count < 2 ? 1 : _points[^1].At - _points[0].At);

    private double Top => Math.Max(Math.Max(Peak, Limit ?? 0), 0.001) * 1.1;

    public void Add(double at, double value, double? limit)
    {
        _points.RemoveAll(point => point.At < at - SecondsMax || point.At >= at);
        _points.Add((at, value));
        Limit = limit < long.MaxValue ? limit : null;
    }

    public string AreaPath()
    {
        var (top, seconds) = (Top, Length.TotalSeconds);
        return _points.Count == 0
            ? ""
            : $"M{Point(_points[0].At, 0)}L{string.Join('L', _points.Select(point => Point(point.At, point.Value)))}V100Z";

        string Point(double at, double value) => $"{Unit((_points[^1].At - at) / seconds)} {Unit(value / top)}";
    }

    public string LimitPath() => Limit is { } limit ? $"M0 {Unit(limit / Top)}H100" : "";

    // Age counts from the right, and use from the bottom.
    private static string Unit(double fraction) => (100 * (1 - fraction)).ToString("0.##", CultureInfo.InvariantCulture);
}
