using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;

namespace MesosOrleans.Bench.All;

/// <summary><c>mesos bench all</c>: each bench of <see cref="BenchRuns"/> in a process of its own, one after the other; a row for each figure as soon as it is there.</summary>
/// <remarks>Benches whose figures are divided by another's take turns with that one: the speed of a shared machine changes within minutes.</remarks>
internal static class AllBenches
{
    /// <summary>How many benches have failed.</summary>
    public const string Failed = "failed_benches";

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var (isQuick, results) = (flags.Get(BenchFlags.Quick), new JsonArray());
        var (met, missed, failed) = (0, 0, 0);
        var done = new Dictionary<string, IReadOnlyList<JsonObject>>();
        Console.WriteLine($"{"",-84} {"figure",10}  {"aim",10}");
        await foreach (var (run, arguments, figures) in InTurns(Chosen(flags.Get(BenchFlags.Only)), isQuick, flags.Get(BenchFlags.Runs), cancel))
        {
            Console.WriteLine($"mesos bench {arguments}{(figures is null ? ": failed, its message is above" : Disturbance(figures))}");
            failed += figures is null ? 1 : 0;
            if (figures is null)
                continue;
            done.Add(arguments, figures);
            foreach (var measure in run.Measures.Where(measure => measure.Of is null || done.ContainsKey(measure.Of)))
            {
                var figure = Median(figures.Select(measure.Read));
                if (measure.Of is { } baseline)
                    figure = Math.Round(figure / Median(done[baseline].Select(measure.Read)), 3);
                // What is aimed at is meant for the whole bench.
                var isMet = isQuick ? null : measure.IsMet(figure);
                (met, missed) = (met + (isMet is true ? 1 : 0), missed + (isMet is false ? 1 : 0));
                var aim = isMet is not null && measure.Aim is { } value ? string.Create(CultureInfo.InvariantCulture, $"{(measure.IsLeast ? ">=" : "<=")} {value}") : "";
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {measure.Text,-82} {figure,10}  {aim,10}{(isMet is false ? "  missed" : "")}"));
            }

            results.Add(new JsonObject { ["command"] = $"mesos bench {arguments}", ["figures"] = new JsonArray([.. figures]) });
        }

        var all = new JsonObject
        {
            ["bench"] = "all",
            ["at"] = TimeProvider.System.GetUtcNow().ToString("u", CultureInfo.InvariantCulture),
            ["quick"] = isQuick,
            ["met"] = met,
            ["missed"] = missed,
            [Failed] = failed,
            ["runs"] = results,
        };
        if (flags.Get(BenchFlags.Output) is { } path)
            await File.WriteAllTextAsync(path, all.ToJsonString() + "\n", cancel);
        return all;
    }

    /// <summary>Nothing if the machine had its processors nearly all the time.</summary>
    private static string Disturbance(IReadOnlyList<JsonObject> runs) => runs.Max(run => (double)run[MachineTime.Stolen]!) is >= 0.05 and var most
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

    /// <summary>Each bench with the figures of each time; null if it failed once.</summary>
    private static async IAsyncEnumerable<(BenchRun Run, string Arguments, IReadOnlyList<JsonObject>? Figures)> InTurns(
        IEnumerable<BenchRun> runs, bool isQuick, int times, [EnumeratorCancellation] CancellationToken cancel)
    {
        string? Arguments(BenchRun run) => isQuick ? run.Quick : run.Full;

        foreach (var group in runs.Where(run => Arguments(run) is not null).GroupBy(run => run.Measures[0].Of ?? run.Full))
        {
            var figures = group.ToDictionary(run => run, _ => new List<JsonObject>());
            for (var time = 0; time < times; time++)
            {
                foreach (var run in group.Where(figures.ContainsKey))
                {
                    if (await Start(Arguments(run)!, cancel) is { } measured)
                        figures[run].Add(measured);
                    else
                        figures.Remove(run);
                }
            }

            foreach (var run in group)
                yield return (run, Arguments(run)!, figures.GetValueOrDefault(run));
        }
    }

    /// <summary>Of an even number the lower one in the middle.</summary>
    private static double Median(IEnumerable<double> figures)
    {
        double[] sorted = [.. figures.Order()];
        return sorted[(sorted.Length - 1) / 2];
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
