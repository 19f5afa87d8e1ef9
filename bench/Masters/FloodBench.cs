using System.Text.Json.Nodes;
using MesosOrleans.Bench.Tasks;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Values;

namespace MesosOrleans.Bench;

/// <summary>What a framework notices of another one that floods the masters, and what memory that takes.</summary>
internal static class FloodBench
{
    private const int Warm = 5000;

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var seconds = TimeSpan.FromSeconds(flags.Get(BenchFlags.Seconds));
        await using var silo = await BenchProgram.Silo();
        await using var connection = await MasterConnection.Connect(silo.Master, cancel: cancel);
        await using var cluster = await BenchAgents.Emulated(silo.Master, 2, Resources.Parse("cpus:100;mem:10000"), cancel);
        await new TasksBench(connection, Warm, 1, null).Run(cancel);
        var (before, memoryBefore, _) = await Launch(connection, silo, seconds, cancel);
        Percentiles during;
        double memory, most;
        await using (await BenchProgram.Flooder(silo.Master))
        {
            (during, memory, most) = await Launch(connection, silo, seconds, cancel);
        }

        await silo.Calm(cancel);
        return new JsonObject
        {
            ["bench"] = "flood",
            ["seconds"] = seconds.TotalSeconds,
            ["launches_before"] = before.Count,
            ["launches_during"] = during.Count,
            ["p50_before_ms"] = before.At(0.5),
            ["p50_during_ms"] = during.At(0.5),
            ["p99_before_ms"] = before.At(0.99),
            ["p99_during_ms"] = during.At(0.99),
            ["ratio_p50"] = Math.Round(during.At(0.5) / before.At(0.5), 2),
            ["ratio_p99"] = Math.Round(during.At(0.99) / before.At(0.99), 2),
            ["silo_rss_before_mb"] = memoryBefore,
            ["silo_rss_during_mb"] = memory,
            ["silo_rss_max_mb"] = most,
            ["silo_rss_after_mb"] = silo.ResidentMegabytes,
        };
    }

    /// <summary>One task at a time for a while. Milliseconds from each launch to RUNNING, and the silo's memory at the end and at its most.</summary>
    private static async Task<(Percentiles Latency, double Memory, double Most)> Launch(MasterConnection connection, BenchProgram silo, TimeSpan time, CancellationToken cancel)
    {
        const int Round = 50;
        var (latency, most, begin) = (new Percentiles(), 0.0, TimeProvider.System.GetTimestamp());
        while (TimeProvider.System.GetElapsedTime(begin) < time)
        {
            latency.Add((await new TasksBench(connection, Round, 1, null, uncounted: 1).Run(cancel)).Latency);
            most = Math.Max(most, silo.ResidentMegabytes);
        }

        return (latency, silo.ResidentMegabytes, most);
    }
}
