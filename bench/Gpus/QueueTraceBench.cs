using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using MesosOrleans.Services;

namespace MesosOrleans.Bench.Gpus;

/// <summary>Replays the GPU trace by its times on a few of its machines, with and without holds and preemption.</summary>
internal static class QueueTraceBench
{
    private const int GpusPerMachine = 8;

    private static readonly Flag<int> Machines =
        Flag.Integer("machines", 7, "Number of the trace's largest machines with 8 GPUs.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Set = new FlagSet("mesos bench queue",
        $"Replays Alibaba's GPU trace of 2023 on a few of its machines. FOLDER holds {GpuTrace.MachinesFile} and {GpuTrace.TasksFile}.",
        [Machines], "FOLDER").WithRule(values => values.Positional.Length == 1 ? null : "expected the FOLDER of the trace");

    public static Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var folder = flags.Positional[0];
        var machines = GpuTrace.Read(folder, GpuTrace.TasksFile).Machines
            .Where(machine => machine.Resources.Milli("gpus") == GpusPerMachine * 1000)
            .OrderByDescending(machine => (machine.Resources.Cpus, machine.Resources.Mem)).Take(flags.Get(Machines)).ToArray();
        var tasks = GpuTrace.ReadTimed(folder)
            .Where(task => machines.Any(machine => !FitRule.CheckAmounts(task.Template, machine.Resources).Any())).ToArray();
        return Task.FromResult(new JsonObject
        {
            ["bench"] = "queue",
            ["gpus"] = machines.Length * GpusPerMachine,
            ["tasks"] = tasks.Length,
            ["plain"] = Replay(holds: false, preempts: false),
            ["holds"] = Replay(holds: true, preempts: false),
            ["preemption"] = Replay(holds: true, preempts: true),
        });

        JsonObject Replay(bool holds, bool preempts)
        {
            var figures = new TraceReplay(machines, tasks, holds, preempts).Run(cancel);
            return new()
            {
                ["utilization"] = Math.Round(figures.Utilization, 1),
                ["lost"] = Math.Round(figures.Lost, 1),
                ["preemptions"] = figures.Preemptions,
                ["never_run"] = figures.NeverRun,
                ["large"] = Describe(figures.LargeWaits),
                ["urgent"] = Describe(figures.UrgentWaits),
                ["best_effort"] = Describe(figures.SpareWaits),
            };
        }
    }

    private static JsonObject Describe(double[] waits) => new()
    {
        ["tasks"] = waits.Length,
        ["mean_s"] = Math.Round(waits.DefaultIfEmpty().Average()),
        ["p95_s"] = Math.Round(waits.ElementAtOrDefault(waits.Length * 95 / 100)),
        ["max_s"] = Math.Round(waits.LastOrDefault()),
    };
}
