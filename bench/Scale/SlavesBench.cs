using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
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
        var isFloor = flags.Get(BenchFlags.FloorOfSlaves);
        var isOwn = flags.Get(BenchFlags.OwnConnections) || (count > AgentFleet.AgentsPerProcess && !isFloor);
        Validate(flags);
        using var security = new BenchSecurity(flags.Get(BenchFlags.Secure), isOwn ? count : 0);
        var pings = $"--slave_ping_timeout={DurationText.Format(flags.Get(SiloFlags.SlavePingTimeout))}";
        await using var silos = await BenchSilos.Start(flags.Get(BenchFlags.Silos), replicas, security, pings);
        var each = flags.Get(BenchFlags.Restart) ? RestartBench.Agent : BenchAgents.Each;
        await using var fleet = isOwn ? await AgentFleet.Start(silos.Masters, count, each, security, cancel) : null;
        // What is connected to the silo ends with this process: the farewell of so many would take longer than the bench.
        await Subscribe(silos.Masters, flags.Get(BenchFlags.WaitingFrameworks), security, cancel);
        var before = await SiloTotals.Before(silos, cancel);
        var (cpu, agentsCpu) = (silos.CpuSeconds, fleet?.CpuSeconds);
        var begin = TimeProvider.System.GetTimestamp();
        var connecting = TimeSpan.Zero;
        if (fleet is not null)
        {
            await silos.WhileAllLive(fleet.Register(cancel));
        }
        else
        {
            PutOffCollections(count);
            connecting = isFloor
                ? await CallOnce(silos.Masters, count, security, cancel)
                : (await BenchAgents.Emulated(silos.Masters, count, each, cancel, security)).Connecting;
        }

        var seconds = TimeProvider.System.GetElapsedTime(begin).TotalSeconds;
        var (spent, megabytes) = (silos.CpuSeconds - cpu, silos.ResidentMegabytes);
        agentsCpu = fleet?.CpuSeconds - agentsCpu;
        var after = await SiloTotals.After(silos, cancel);
        var figures = new JsonObject
        {
            ["bench"] = "slaves",
            ["count"] = count,
            ["replicas"] = replicas,
            ["frameworks"] = flags.Get(BenchFlags.WaitingFrameworks),
            [isFloor ? "floor_s" : "registered_s"] = Math.Round(seconds, 3),
            ["connect_s"] = Math.Round(connecting.TotalSeconds, 3),
            ["silo_us"] = Math.Round(1e6 * spent / count, 1),
            ["silo_paused_s"] = Math.Round(after.PausedSeconds - before.PausedSeconds, 3),
            ["grain_calls"] = Math.Round((after.Calls - before.Calls) / count, 2),
            ["silo_rss_mb"] = megabytes,
            ["kb_per_slave"] = Math.Round((after.Heap.InUse - before.Heap.InUse) / 1024.0 / count, 2),
            ["allocated_kb_per_slave"] = Math.Round((after.Heap.Allocated - before.Heap.Allocated) / 1024.0 / count, 2),
        };
        if (agentsCpu is { } used)
        {
            figures["agent_us"] = Math.Round(1e6 * used / count, 1);
        }

        if (flags.Get(BenchFlags.IdleSeconds) is > 0 and var idle)
        {
            await MeasureIdle("idle", idle);
            figures["idle_silo_rss_mb"] = silos.ResidentMegabytes;
        }

        if (flags.Get(BenchFlags.Followed))
        {
            await using var followers = await ClusterFollowers.Start(silos, security, cancel);
            await MeasureIdle("followed", flags.Get(BenchFlags.IdleSeconds));
        }

        if (flags.Get(BenchFlags.Restart))
        {
            await RestartBench.Run(silos, count, security, figures, cancel);
        }

        return figures;

        async Task MeasureIdle(string name, int duration)
        {
            var callsBefore = (await SiloTotals.ReadCounters(silos, cancel)).Calls;
            var linksBefore = await CountOpenedLinks();
            var cpuBefore = silos.CpuSeconds;
            await silos.WhileAllLive(Task.Delay(TimeSpan.FromSeconds(duration), cancel));
            figures[$"{name}_silo_us_per_s"] = Math.Round(1e6 * (silos.CpuSeconds - cpuBefore) / count / duration, 1);
            var callsAfter = (await SiloTotals.ReadCounters(silos, cancel)).Calls;
            figures[$"{name}_calls_per_s"] = Math.Round((callsAfter - callsBefore) / duration, 1);
            figures[$"{name}_links_opened"] = await CountOpenedLinks() - linksBefore;
        }

        async Task<double> CountOpenedLinks() =>
            (await Task.WhenAll(silos.All.Select(silo => SiloMetrics.Sum(silo, "links_opened_total", "", cancel)))).Sum();
    }

    private static void Validate(FlagValues flags)
    {
        if (flags.Get(BenchFlags.FloorOfSlaves) && (flags.Get(BenchFlags.OwnConnections) || flags.Get(BenchFlags.Restart)))
        {
            throw new FlagException("--floor registers no agents: leave out --own_connections and --restart");
        }

        if (flags.Get(BenchFlags.Followed) && (flags.Get(BenchFlags.IdleSeconds) == 0 || flags.Get(BenchFlags.Restart)))
        {
            throw new FlagException("--followed needs --idle=SECONDS, and cannot be combined with --restart");
        }

        if (flags.Get(BenchFlags.Restart) && flags.Get(BenchFlags.WaitingFrameworks) > 0)
        {
            throw new FlagException("--frameworks would hold the offers that --restart needs for its tasks: leave out one of them");
        }
    }

    /// <summary>
    /// A real agent has a heap of its own, and registers without a collection. The emulated ones share one, whose collections took about as much of the machine as the silo's own.
    /// So their memory is taken at once, within the measured time. Where it is not there or not enough, they are collected as ever.
    /// </summary>
    private static void PutOffCollections(int count) => _ = GC.TryStartNoGCRegion(Math.Min(ConnectionsBytes + ((long)count * AgentBytes), TakenBytesMax));

    /// <summary>What no registration can do without: connections, and for each slave one call that makes its grain. Answers how long the connecting took.</summary>
    private static async Task<TimeSpan> CallOnce(string masters, int count, BenchSecurity security, CancellationToken cancel)
    {
        var begin = TimeProvider.System.GetTimestamp();
        var links = await BenchAgents.OpenLinks(masters, count, security, cancel);
        var connecting = TimeProvider.System.GetElapsedTime(begin);
        await Task.WhenAll(links.Select((link, i) => link.Calls.Confirm(new SlaveId($"floor-{i}"), Epoch.None))).WaitAsync(cancel);
        return connecting;
    }

    private static async Task Subscribe(string masters, int count, BenchSecurity security, CancellationToken cancel)
    {
        MasterConnection? connection = null;
        for (var i = 0; i < count; i++)
        {
            connection ??= await MasterConnection.Connect(masters, security.Options, cancel);
            _ = Listen(await MesosScheduler.Subscribe(connection, new FrameworkInfo { Name = "waiting" }));
        }

        async Task Listen(MesosScheduler scheduler) => await scheduler.Events(cancel).CountAsync(cancel);
    }
}
