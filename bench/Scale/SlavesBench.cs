using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;

namespace MesosOrleans.Bench.Scale;

/// <summary><c>mesos bench slaves</c>: all agents of a cluster register at once, each with a session of its own.</summary>
internal static class SlavesBench
{
    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var (count, replicas) = (flags.Get(BenchFlags.AgentCount), flags.Get(BenchFlags.Replicas));
        await using var silos = await BenchSilos.Start(replicas: replicas);
        // What is connected to the silo ends with this process: the farewell of so many would take longer than the bench.
        await Subscribe(silos.Masters, flags.Get(BenchFlags.WaitingFrameworks), cancel);
        var before = await HeapFilter.Ask(silos.First, cancel);
        var (cpu, first) = (silos.CpuSeconds, await SiloMetrics.Messages(silos.First, cancel));
        var begin = TimeProvider.System.GetTimestamp();
        var agents = await BenchAgents.Emulated(silos.Masters, count, BenchAgents.Each, cancel);
        var seconds = TimeProvider.System.GetElapsedTime(begin).TotalSeconds;
        var (spent, last, megabytes) = (silos.CpuSeconds - cpu, await SiloMetrics.Messages(silos.First, cancel), silos.ResidentMegabytes);
        var after = await HeapFilter.Ask(silos.First, cancel);
        return new JsonObject
        {
            ["bench"] = "slaves",
            ["count"] = count,
            ["replicas"] = replicas,
            ["frameworks"] = flags.Get(BenchFlags.WaitingFrameworks),
            ["registered_s"] = Math.Round(seconds, 3),
            ["connect_s"] = Math.Round(agents.Connecting.TotalSeconds, 3),
            ["silo_us"] = Math.Round(1e6 * spent / count, 1),
            ["grain_calls"] = Math.Round((last.Calls - first.Calls) / count, 2),
            ["silo_rss_mb"] = megabytes,
            ["kb_per_slave"] = Math.Round((after.InUse - before.InUse) / 1024.0 / count, 2),
            ["allocated_kb_per_slave"] = Math.Round((after.Allocated - before.Allocated) / 1024.0 / count, 2),
        };
    }

    private static async Task Subscribe(string masters, int count, CancellationToken cancel)
    {
        MasterConnection? connection = null;
        for (var i = 0; i < count; i++)
        {
            connection ??= await MasterConnection.Connect(masters, cancel: cancel);
            _ = Listen(await MesosScheduler.Subscribe(connection, new FrameworkInfo { Name = "waiting" }));
        }

        async Task Listen(MesosScheduler scheduler) => await scheduler.Events(cancel).CountAsync(cancel);
    }
}
