using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Sessions;

namespace MesosOrleans.Bench.Scale;

/// <summary><c>mesos bench slaves</c>: all agents of a cluster register at once, each with a session of its own.</summary>
internal static class SlavesBench
{
    // What this process allocates until all have registered, and a quarter more.
    private const long ConnectionsBytes = 32 << 20, AgentBytes = 20 << 10, TakenBytesMax = 2L << 30;

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var (count, replicas) = (flags.Get(BenchFlags.AgentCount), flags.Get(BenchFlags.Replicas));
        await using var silos = await BenchSilos.Start(replicas: replicas);
        // What is connected to the silo ends with this process: the farewell of so many would take longer than the bench.
        await Subscribe(silos.Masters, flags.Get(BenchFlags.WaitingFrameworks), cancel);
        var before = await HeapFilter.Ask(silos.First, cancel);
        var paused = await SiloMetrics.PausedSeconds(silos.First, cancel);
        var (cpu, first) = (silos.CpuSeconds, await SiloMetrics.Messages(silos.First, cancel));
        var begin = TimeProvider.System.GetTimestamp();
        // As an agent does at its start, and within the measured time.
        StartProfile.Begin();
        PutOffCollections(count);
        var isFloor = flags.Get(BenchFlags.FloorOfSlaves);
        var connecting = isFloor ? await CallOnce(silos.Masters, count, cancel) : (await BenchAgents.Emulated(silos.Masters, count, BenchAgents.Each, cancel)).Connecting;
        var seconds = TimeProvider.System.GetElapsedTime(begin).TotalSeconds;
        StartProfile.End();
        var (spent, last, megabytes) = (silos.CpuSeconds - cpu, await SiloMetrics.Messages(silos.First, cancel), silos.ResidentMegabytes);
        paused = await SiloMetrics.PausedSeconds(silos.First, cancel) - paused;
        var after = await HeapFilter.Ask(silos.First, cancel);
        return new JsonObject
        {
            ["bench"] = "slaves",
            ["count"] = count,
            ["replicas"] = replicas,
            ["frameworks"] = flags.Get(BenchFlags.WaitingFrameworks),
            [isFloor ? "floor_s" : "registered_s"] = Math.Round(seconds, 3),
            ["connect_s"] = Math.Round(connecting.TotalSeconds, 3),
            ["silo_us"] = Math.Round(1e6 * spent / count, 1),
            ["silo_paused_s"] = Math.Round(paused, 3),
            ["grain_calls"] = Math.Round((last.Calls - first.Calls) / count, 2),
            ["silo_rss_mb"] = megabytes,
            ["kb_per_slave"] = Math.Round((after.InUse - before.InUse) / 1024.0 / count, 2),
            ["allocated_kb_per_slave"] = Math.Round((after.Allocated - before.Allocated) / 1024.0 / count, 2),
        };
    }

    /// <summary>
    /// A real agent has a heap of its own, and registers without a collection. The emulated ones share one, whose collections took about as much of the machine as the silo's own.
    /// So their memory is taken at once, within the measured time. Where it is not there or not enough, they are collected as ever.
    /// </summary>
    private static void PutOffCollections(int count) => _ = GC.TryStartNoGCRegion(Math.Min(ConnectionsBytes + ((long)count * AgentBytes), TakenBytesMax));

    /// <summary>What no registration can do without: connections, and for each slave one call that makes its grain. Answers how long the connecting took.</summary>
    private static async Task<TimeSpan> CallOnce(string masters, int count, CancellationToken cancel)
    {
        var begin = TimeProvider.System.GetTimestamp();
        var connections = await BenchAgents.Connect(masters, count, cancel);
        var connecting = TimeProvider.System.GetElapsedTime(begin);
        await Task.WhenAll(Enumerable.Range(0, count).Select(i => connections[i % connections.Length].Client.Slave(new SlaveId($"floor-{i}")).Confirm(Epoch.None))).WaitAsync(cancel);
        return connecting;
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
