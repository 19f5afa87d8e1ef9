using System.Diagnostics;
using System.Text.Json.Nodes;
using MesosOrleans.Bench.Peers;
using MesosOrleans.Flags;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Queue;

/// <summary>
/// Compares an array with an attached batch on a real agent, and a small array with a ten times larger one on emulated agents, whose tasks
/// cost nothing. Each measure has a new silo, which a smaller run has warmed up.
/// </summary>
internal static class ArraysBench
{
    private const int WarmUpShare = 10, EmulatedAgents = 10;

    private static readonly Flag<int> Count =
        Flag.Integer("count", 10_000, "Number of indices or lines.", min: 10, max: 100_000).FromCommandLineOnly();

    private static readonly Flag<int> Runs = Flag.Integer("runs", 3, "Number of turns.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Set =
        new("mesos bench arrays", "Compares an array with an attached batch, and with an array of ten times its size.", [Count, Runs]);

    /// <summary>Room for 100 tasks at once.</summary>
    private static readonly Resources Agent = Resources.Parse("cpus:10;mem:100000;disk:100000");

    private static PeerProgram Mesos => new(Path.ChangeExtension(TestProgram.PathOf("Cli"), null));

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var count = flags.Get(Count);
        List<Turn> turns = [];
        while (turns.Count < flags.Get(Runs))
        {
            var batch = await Measure(RunBatch, count, isEmulated: false, cancel);
            var array = await Measure(RunArray, count, isEmulated: false, cancel);
            var small = await Measure(RunArray, count, isEmulated: true, cancel);
            var large = await Measure(RunArray, count * 10, isEmulated: true, cancel, warmUp: count / WarmUpShare);
            turns.Add(new(batch, array, small, large));
        }

        return new()
        {
            ["bench"] = "arrays",
            ["count"] = count,
            ["batch_per_s"] = Median(turn => count / turn.Batch.Seconds),
            ["array_per_s"] = Median(turn => count / turn.Array.Seconds),
            ["array_to_batch"] = Median(turn => turn.Batch.Seconds / turn.Array.Seconds),
            ["small_s"] = Median(turn => turn.Small.Seconds),
            ["large_s"] = Median(turn => turn.Large.Seconds),
            ["large_to_small_time"] = Median(turn => turn.Large.Seconds / turn.Small.Seconds),
            ["small_silo_mb"] = Median(turn => turn.Small.Megabytes),
            ["large_silo_mb"] = Median(turn => turn.Large.Megabytes),
            ["large_to_small_memory"] = Median(turn => turn.Large.Megabytes / turn.Small.Megabytes),
        };

        double Median(Func<Turn, double> figure) => Math.Round(PeersReport.Median([.. turns.Select(figure)]), 2);
    }

    private static async Task<Figures> Measure(
        Func<string, int, Task> work, int count, bool isEmulated, CancellationToken cancel, int? warmUp = null)
    {
        await using var silos = await BenchSilos.Start();
        await using var agents = isEmulated
            ? await BenchAgents.Emulated(silos.Masters, EmulatedAgents, Agent, cancel, checkpoint: true)
            : await BenchAgents.Real(silos.Masters, 1, Agent, ["posix/cpu", "posix/mem"], cancel);
        await work(silos.Masters, warmUp ?? (count / WarmUpShare)).WaitAsync(cancel);
        var watch = Stopwatch.StartNew();
        await work(silos.Masters, count).WaitAsync(cancel);
        return new(watch.Elapsed.TotalSeconds, silos.ResidentMegabytes);
    }

    private static Task RunArray(string master, int count) =>
        Mesos.Run("job", "run", $"--master={master}", "--name=array", $"--array=1-{count}", "--command=true", "--cpus=0.1", "--mem=32");

    private static async Task RunBatch(string master, int count)
    {
        using var folder = new TemporaryFolder();
        var lines = folder.File("commands", string.Join('\n', Enumerable.Repeat("true", count)));
        await Mesos.Run("batch", $"--master={master}", $"--out={folder.Path}", "--cpus=0.1", "--mem=32", lines);
    }

    /// <summary>The silo's resident memory is read at the end.</summary>
    private sealed record Figures(double Seconds, double Megabytes);

    private sealed record Turn(Figures Batch, Figures Array, Figures Small, Figures Large);
}
