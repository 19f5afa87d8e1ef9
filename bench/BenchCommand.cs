using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Bench.All;
using MesosOrleans.Bench.Failover;
using MesosOrleans.Bench.Peers;
using MesosOrleans.Bench.Registrar;
using MesosOrleans.Bench.Rules;
using MesosOrleans.Bench.Scale;
using MesosOrleans.Bench.Tasks;
using MesosOrleans.Connection;
using MesosOrleans.Flags;

namespace MesosOrleans.Bench;

/// <summary>Chooses the bench. Each starts what it measures by itself; its last line on standard output is one JSON object.</summary>
internal static class BenchCommand
{
    private static readonly IReadOnlyDictionary<string, (FlagSet Flags, Func<FlagValues, CancellationToken, Task<JsonObject>> Run)> Benches =
        new Dictionary<string, (FlagSet, Func<FlagValues, CancellationToken, Task<JsonObject>>)>
        {
            ["tasks"] = (BenchFlags.Tasks, TasksCommand.Run),
            ["libprocess"] = (LibprocessBench.Flags, LibprocessBench.Run),
            ["slaves"] = (BenchFlags.Slaves, SlavesBench.Run),
            ["joins"] = (JoinsBench.Set, JoinsBench.Run),
            ["offers"] = (BenchFlags.Offers, Offers),
            ["allocator"] = (BenchFlags.Allocator, AllocatorBench.Run),
            ["registrar"] = (BenchFlags.Registrar, RegistrarCommand.Run),
            ["failover"] = (BenchFlags.Failover, FailoverCommand.Run),
            ["examples"] = (BenchFlags.Examples, ExamplesCommand.Run),
            ["agent-restart"] = (BenchFlags.AgentRestart, AgentRestartCommand.Run),
            ["state"] = (BenchFlags.State, StateBench.Run),
            ["maintenance"] = (BenchFlags.Maintenance, MaintenanceBench.Run),
            ["services"] = (BenchFlags.Services, ServicesBench.Run),
            ["flood"] = (BenchFlags.Flood, FloodBench.Run),
            [Turn.BaselineCommand] = (BenchFlags.Baseline, Baseline),
            ["spawn"] = (BenchFlags.Spawn, Spawn),
            ["isolation"] = (BenchFlags.Isolation, IsolationBench.Run),
            ["exec"] = (ExecBench.Set, ExecBench.Run),
            ["rotation"] = (RotationBench.Set, RotationBench.Run),
            ["move"] = (MoveBench.Set, MoveBench.Run),
            ["backup"] = (BackupBench.Set, BackupBench.Run),
            ["idle"] = (BenchFlags.Idle, IdleBench.Run),
            ["all"] = (BenchFlags.All, AllBenches.Run),
            ["launches"] = (BenchFlags.Launches, LaunchesBench.Run),
            ["soak"] = (BenchFlags.Soak, SoakCommand.Run),
            ["rules"] = (BenchFlags.Rules, RulesCommand.Run),
            ["memory"] = (BenchFlags.Memory, MemoryBench.Run),
            ["start"] = (BenchFlags.Start, StartBench.Run),
            ["router"] = (Routes.RouterBench.Set, Routes.RouterBench.Run),
            ["gpus"] = (Gpus.GpuPlacementBench.Set, Gpus.GpuPlacementBench.Run),
            ["queue"] = (Gpus.QueueTraceBench.Set, Gpus.QueueTraceBench.Run),
            ["arrays"] = (Queue.ArraysBench.Set, Queue.ArraysBench.Run),
            ["preemption"] = (Queue.PreemptionBench.Set, Queue.PreemptionBench.Run),
            ["peers"] = (PeersBench.Set, PeersBench.Run),
            ["containers"] = (BenchFlags.Containers, ContainersBench.Run),
        };

    public static async Task<int> Run(string[] args)
    {
        if (args is ["--help" or "-h", ..])
        {
            Console.Write(Overview());
            return 0;
        }

        if (args.Length == 0 || !Benches.TryGetValue(args[0], out var bench))
        {
            var near = args.Length > 0 && NearestName.Find(args[0], Benches.Keys) is { } name ? $"; did you mean {name}?" : "";
            return ProgramFlags.Refuse("mesos bench", $"name one of {string.Join(", ", Benches.Keys)}{near}");
        }

        if (!ProgramFlags.Read(bench.Flags, args[1..], out var flags, out var exitCode))
        {
            return exitCode;
        }

        // All of them end what the bench has started: a silo must not outlive it.
        using var stop = new CancellationTokenSource();
        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.Cancel();
        }

        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
        try
        {
            var before = MachineTime.Now();
            var figures = await bench.Run(flags, stop.Token);
            figures[MachineTime.Stolen] = MachineTime.Now().StolenSince(before);
            Console.WriteLine(figures.ToJsonString(new JsonSerializerOptions { WriteIndented = false }));
            if (Faults.Of(figures) is not { } faults)
            {
                return 0;
            }

            await Console.Error.WriteLineAsync($"mesos bench {args[0]}: its figures do not count, as these should be 0: {faults}");
            return 1;
        }
        catch (FlagException e)
        {
            return ProgramFlags.Refuse($"mesos bench {args[0]}", e.Message);
        }
        catch (BenchException e)
        {
            await Console.Error.WriteLineAsync($"mesos bench {args[0]}: {e.Message}");
            return 1;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return 130;
        }
    }

    private static string Overview() =>
        "Usage: mesos bench NAME [flags]\n\n"
        + string.Concat(Benches.Select(bench => $"  {bench.Key,-15}{bench.Value.Flags.Summary}\n"))
        + "\nEach benchmark starts its own processes, and prints one JSON object as its last line.\n"
        + "'mesos bench NAME --help' lists a benchmark's flags.\n";

    private static async Task<JsonObject> Offers(FlagValues flags, CancellationToken cancel)
    {
        const int Warm = 20;
        var rounds = flags.Get(BenchFlags.OfferCount);
        await using var silo = await BenchProgram.Silo();
        var begin = TimeProvider.System.GetTimestamp();
        await using var connection = await MasterConnection.Connect(silo.Master, cancel: cancel);
        var connected = TimeProvider.System.GetElapsedTime(begin);
        await using var cluster = await BenchAgents.Emulated(silo.Master, flags.Get(BenchFlags.OfferedAgents), BenchAgents.Each, cancel);
        var bench = new OffersBench(connection);
        await bench.FirstOffers(Warm, cancel);
        var (subscribed, first) = await bench.FirstOffers(rounds, cancel);
        await bench.Reoffers(Warm, cancel);
        var (again, whole) = await bench.Reoffers(rounds, cancel);
        return new JsonObject
        {
            ["bench"] = "offers",
            ["agents"] = flags.Get(BenchFlags.OfferedAgents),
            ["rounds"] = rounds,
            ["connect_ms"] = Math.Round(connected.TotalMilliseconds, 1),
            ["subscribed_p50_ms"] = subscribed.At(0.5),
            ["first_offer_p50_ms"] = first.At(0.5),
            ["first_offer_p99_ms"] = first.At(0.99),
            ["reoffer_p50_ms"] = again.At(0.5),
            ["reoffer_p99_ms"] = again.At(0.99),
            ["launch_to_reoffer_p50_ms"] = whole.At(0.5),
            ["launch_to_reoffer_p99_ms"] = whole.At(0.99),
        };
    }

    private static async Task<JsonObject> Baseline(FlagValues flags, CancellationToken cancel)
    {
        await using var silos = await BenchSilos.Start();
        return new JsonObject { ["bench"] = Turn.BaselineCommand, [Turn.BareCall] = Math.Round(await FloorBench.Call(silos.First, cancel), 2) };
    }

    private static async Task<JsonObject> Spawn(FlagValues flags, CancellationToken cancel)
    {
        var result = await SpawnBench.Run(flags.Get(BenchFlags.ProcessCount));
        return new JsonObject
        {
            ["bench"] = "spawn",
            ["count"] = result.Count,
            ["true_per_s"] = Math.Round(result.TruePerS, 1),
            ["sh_per_s"] = Math.Round(result.ShPerS, 1),
            ["launcher_per_s"] = Math.Round(result.LauncherPerS, 1),
        };
    }
}
