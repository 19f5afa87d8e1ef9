using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using MesosOrleans.Services;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Gpus;

/// <summary>
/// Replays a trace against the service scheduler's placement rule, by the method of the trace's authors: tasks arrive one by one, none
/// ends, and one that does not fit is dropped. Each task sees all machines, as if all had offered.
/// </summary>
internal static class GpuPlacementBench
{
    private const int FirstSeed = 42, FullDemand = 100, MostDemand = 130, LargeTask = 8;

    private static readonly Flag<int> Seeds = Flag.Integer("seeds", 10, "Number of runs to average.", min: 1).FromCommandLineOnly();

    private static readonly Flag<string> TasksFile =
        Flag.Text("tasks", GpuTrace.TasksFile, "The list of tasks in the folder. GPU models are ignored.").FromCommandLineOnly();

    public static readonly FlagSet Set = new FlagSet("mesos bench gpus",
        $"Places the tasks of Alibaba's GPU trace of 2023 on its machines. FOLDER holds {GpuTrace.MachinesFile} and the tasks.",
        [Seeds, TasksFile], "FOLDER").WithRule(values => values.Positional.Length == 1 ? null : "expected the FOLDER of the trace");

    /// <summary>Returns the index of the machine that gets the task, or -1.</summary>
    private delegate int Policy(TaskTemplate task, Resources[] free);

    public static Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var trace = GpuTrace.Read(flags.Positional[0], flags.Get(TasksFile));
        return Task.FromResult(new JsonObject
        {
            ["bench"] = "gpus",
            ["machines"] = trace.Machines.Length,
            ["gpus"] = trace.CapacityMilli / 1000,
            ["seeds"] = flags.Get(Seeds),
            ["product"] = Measure(Product(trace, GpuHeadroomFlag.DefaultPercent)),
            ["packing_only"] = Measure(Product(trace, 0)),
            ["best_fit"] = Measure(BestFit),
        });

        JsonObject Measure(Policy policy)
        {
            var runs = Enumerable.Range(FirstSeed, flags.Get(Seeds)).Select(seed => Replay(trace, policy, seed, cancel)).ToList();
            return new()
            {
                ["allocated_at_100"] = Math.Round(runs.Average(run => run.AtFull.Allocated), 2),
                ["allocated_at_130"] = Math.Round(runs.Average(run => run.AtEnd.Allocated), 2),
                ["large_placed_at_100"] = Math.Round(runs.Average(run => run.AtFull.LargePlaced), 2),
                ["large_placed_at_130"] = Math.Round(runs.Average(run => run.AtEnd.LargePlaced), 2),
            };
        }
    }

    /// <summary>Each task is a service of one copy, so it has no copies to spread.</summary>
    private static Policy Product(GpuTrace trace, decimal headroom)
    {
        var chosen = GpuHeadroom.Choose(trace.Machines, headroom);
        var kept = Array.ConvertAll(trace.Machines, machine => chosen.Contains(machine.Id!.Value.Value));
        return (task, free) => Fitting(task, free).Where(at => !(kept[at] && GpuHeadroom.WouldSplit(task, free[at]))).DefaultIfEmpty(-1)
            .MinBy(at => at < 0 ? default : GpuPacking.RankOf(task, free[at], kept[at], copies: default));
    }

    /// <summary>The paper's baseline: the least of free CPUs / 128 + free GPUs / 8.</summary>
    private static int BestFit(TaskTemplate task, Resources[] free) => Fitting(task, free).DefaultIfEmpty(-1)
        .MinBy(at => at < 0 ? 0 : (free[at].Milli("cpus") / 128.0) + (free[at].Milli("gpus") / 8.0));

    private static IEnumerable<int> Fitting(TaskTemplate task, Resources[] free) =>
        Enumerable.Range(0, free.Length).Where(at => !FitRule.CheckAmounts(task, free[at]).Any());

    private static (Figures AtFull, Figures AtEnd) Replay(GpuTrace trace, Policy policy, int seed, CancellationToken cancel)
    {
        var free = Array.ConvertAll(trace.Machines, machine => machine.Resources);
        var (asked, allocated, large, largePlaced) = (0L, 0L, 0, 0);
        Figures? atFull = null;
        foreach (var (task, requested) in trace.Arrivals(seed, MostDemand))
        {
            cancel.ThrowIfCancellationRequested();
            if ((asked += requested) * 100 > trace.CapacityMilli * FullDemand) atFull ??= Now();
            large += task.Gpus == LargeTask ? 1 : 0;
            if (policy(task, free) is >= 0 and var at)
            {
                free[at] -= TaskAmounts.Of(task, []);
                allocated += requested;
                largePlaced += task.Gpus == LargeTask ? 1 : 0;
            }
        }

        return (atFull ?? Now(), Now());

        Figures Now() => new(100.0 * allocated / trace.CapacityMilli, large == 0 ? 100 : 100.0 * largePlaced / large);
    }

    /// <summary>In percent: of all GPUs, and of the 8-GPU tasks so far.</summary>
    private readonly record struct Figures(double Allocated, double LargePlaced);
}
