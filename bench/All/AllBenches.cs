using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;

namespace MesosOrleans.Bench.All;

/// <summary><c>mesos bench all</c>: each bench of <see cref="BenchRuns"/> in a process of its own, one after the other; a row for each figure as soon as it is there.</summary>
/// <remarks>Each takes turns with what its figures are divided by, a bare call and perhaps another bench: the speed of a shared machine changes within minutes.</remarks>
internal static class AllBenches
{
    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var (isQuick, results, chosen) = (flags.Get(BenchFlags.Quick), new JsonArray(), Chosen(flags.Get(BenchFlags.Only)));
        var (table, failed) = (new BenchTable(isQuick), 0);
        Console.WriteLine(BenchTable.Head);
        await foreach (var (run, turns) in InTurns(chosen, isQuick, flags.Get(BenchFlags.Runs), cancel))
        {
            var command = $"mesos bench {run.Arguments(isQuick)}";
            Console.WriteLine($"{command}{(turns is null ? ": failed, its message is above" : Disturbance(turns))}");
            failed += turns is null ? 1 : 0;
            if (turns is null)
                continue;
            foreach (var row in table.Add(run, turns))
                Console.WriteLine(row);
            results.Add(new JsonObject
            {
                ["command"] = command,
                ["figures"] = new JsonArray([.. turns.Select(turn => turn.Figures)]),
                [Turn.BareCall] = new JsonArray([.. turns.Select(turn => (JsonNode)turn.CallMicroseconds)]),
            });
        }

        var all = new JsonObject
        {
            ["bench"] = "all",
            ["at"] = TimeProvider.System.GetUtcNow().ToString("u", CultureInfo.InvariantCulture),
            ["quick"] = isQuick,
            ["met"] = table.Met,
            ["missed"] = table.Missed,
            [Faults.FailedBenches] = failed,
            ["runs"] = results,
        };
        if (flags.Get(BenchFlags.Output) is { } path)
            await File.WriteAllTextAsync(path, all.ToJsonString() + "\n", cancel);
        return all;
    }

    /// <summary>Nothing if the machine had its processors nearly all the time.</summary>
    private static string Disturbance(IReadOnlyList<Turn> turns) => turns.Max(turn => (double)turn.Figures[MachineTime.Stolen]!) is >= 0.05 and var most
        ? string.Create(CultureInfo.InvariantCulture, $" (the machine's host took up to {most * 100:0}% of the processors)")
        : "";

    private static IEnumerable<BenchRun> Chosen(string? only)
    {
        if (only is null)
            return BenchRuns.All;
        var beginnings = only.Split(',');
        var named = BenchRuns.All.Where(run => beginnings.Any(beginning => Begins(run, beginning))).ToArray();
        var baselines = named.SelectMany(run => run.Measures).Select(measure => measure.Of).ToArray();
        return beginnings.FirstOrDefault(beginning => !BenchRuns.All.Any(run => Begins(run, beginning))) is { } unknown
            ? throw new FlagException($"--only: no bench's command line begins with '{unknown}'; they are {string.Join(", ", BenchRuns.All.Select(run => $"'{run.Full}'"))}")
            : BenchRuns.All.Where(run => named.Contains(run) || baselines.Contains(run.Full));
    }

    private static bool Begins(BenchRun run, string with) => $"{run.Full} ".StartsWith(with.Trim() + " ", StringComparison.Ordinal);

    /// <summary>Each bench with all its turns; null if it or the baseline failed once.</summary>
    private static async IAsyncEnumerable<(BenchRun Run, IReadOnlyList<Turn>? Turns)> InTurns(
        IEnumerable<BenchRun> runs, bool isQuick, int times, [EnumeratorCancellation] CancellationToken cancel)
    {
        foreach (var group in runs.GroupBy(run => run.Measures[0].Of ?? run.Full))
        {
            var turns = group.ToDictionary(run => run, _ => new List<Turn>());
            for (var time = 0; time < times && turns.Count > 0; time++)
            {
                var baseline = await Start(Turn.BaselineCommand, cancel);
                foreach (var run in group.Where(turns.ContainsKey))
                {
                    if (baseline is not null && await Start(run.Arguments(isQuick), cancel) is { } figures)
                        turns[run].Add(new Turn(figures, (double)baseline[Turn.BareCall]!));
                    else
                        turns.Remove(run);
                }
            }

            foreach (var run in group)
                yield return (run, turns.GetValueOrDefault(run));
        }
    }

    /// <summary>Null: it failed, and has said why on standard error.</summary>
    private static async Task<JsonObject?> Start(string arguments, CancellationToken cancel)
    {
        var start = new ProcessStartInfo("dotnet", $"exec \"{typeof(AllBenches).Assembly.Location}\" {arguments}") { RedirectStandardOutput = true };
        using var bench = Process.Start(start)!;
        var output = bench.StandardOutput.ReadToEndAsync(CancellationToken.None);
        try
        {
            await bench.WaitForExitAsync(cancel);
        }
        catch (OperationCanceledException)
        {
            // The signal that ended this one has reached it too, if both have a terminal; else it is told so here.
            using (Process.Start("kill", ["-TERM", bench.Id.ToString(CultureInfo.InvariantCulture)]))
                await bench.WaitForExitAsync(CancellationToken.None);
            throw;
        }

        return bench.ExitCode == 0 ? JsonNode.Parse((await output).TrimEnd().Split('\n')[^1])!.AsObject() : null;
    }
}
