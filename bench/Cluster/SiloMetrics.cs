using System.Globalization;

namespace MesosOrleans.Bench;

/// <summary>What a silo counts, from its <c>/metrics</c>.</summary>
internal static class SiloMetrics
{
    /// <summary>The sum of a metric over all its labels, or over those lines that hold a text.</summary>
    public static async Task<double> Sum(BenchProgram silo, string name, string label, CancellationToken cancel)
    {
        using var http = silo.Security.NewClient(TimeSpan.FromMinutes(2));
        var sum = 0.0;
        foreach (var line in (await http.GetStringAsync(new Uri(silo.Address, "/metrics"), cancel)).Split('\n'))
        {
            if (line.StartsWith(name, StringComparison.Ordinal) && line[name.Length] is '{' or ' ' && line.Contains(label, StringComparison.Ordinal))
                sum += double.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture);
        }

        return sum;
    }

    /// <summary>Calls that grains of this silo have taken, from clients and from each other, and the observers that were called.</summary>
    public static async Task<(double Calls, double Pushes)> Messages(BenchProgram silo, CancellationToken cancel)
    {
        var calls = await Sum(silo, "orleans_messaging_processing_dispatcher_received_total", "Direction=\"Request\"", cancel);
        var made = await Sum(silo, "orleans_app_requests_latency_milliseconds_count", "", cancel);
        var received = await Sum(silo, "orleans_gateway_received_total", "", cancel);
        // Taken: from clients and between grains. Made: between grains and to observers. Received: from clients, and the observers' answers.
        return (calls, (made + received - calls) / 2);
    }

    /// <summary>For how long collections of garbage have stopped the silo so far.</summary>
    public static Task<double> PausedSeconds(BenchProgram silo, CancellationToken cancel) => Sum(silo, "dotnet_gc_pause_time_seconds_total", "", cancel);
}
