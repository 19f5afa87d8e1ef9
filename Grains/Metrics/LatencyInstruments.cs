using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace MesosOrleans.Metrics;

/// <summary>How long things take, as histograms in seconds; Mesos has no such metrics.</summary>
public sealed class LatencyInstruments
{
    private static readonly InstrumentAdvice<double> Buckets = new() { HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60] };

    public LatencyInstruments(Meter meter)
    {
        ArgumentNullException.ThrowIfNull(meter);
        Histogram<double> Seconds(string name, string what) => meter.CreateHistogram("mesos." + name, "s", what, tags: null, Buckets);
        Launch = Seconds("launch.duration", "Time from accepting a task until it is reported running.");
        Offer = Seconds("offer.duration", "Time from the event that triggers an allocation until its offers reach the agent's grain.");
        Allocation = Seconds("allocation.duration", "One run of the allocator.");
        Append = Seconds("log.append.duration", "One append to the registry's log, on a quorum.");
        Grain = Seconds("grain.call.duration", "Duration of this silo's grain calls, including queueing, by grain type.");
    }

    public Histogram<double> Launch { get; }

    public Histogram<double> Offer { get; }

    public Histogram<double> Allocation { get; }

    public Histogram<double> Append { get; }

    /// <summary>By <c>grain</c>: see <see cref="Call{T}"/>.</summary>
    public Histogram<double> Grain { get; }

    /// <summary>Waits for a call that has been made, and notes how long it took. Calls that fail count too.</summary>
    /// <param name="grain">The kind of grain: <c>slave</c>.</param>
    /// <param name="call">Under way.</param>
    public async Task<T> Call<T>(string grain, Task<T> call)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            return await call;
        }
        finally
        {
            Grain.Record(Stopwatch.GetElapsedTime(began).TotalSeconds, new KeyValuePair<string, object?>("grain", grain));
        }
    }
}
