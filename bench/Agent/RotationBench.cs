using System.Globalization;
using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Flags;

namespace MesosOrleans.Bench;

/// <summary>The memory (PSS) of the process that stays with each task, with and without log rotation.</summary>
internal static class RotationBench
{
    private static readonly Flag<int> Count = Flag.Integer("count", 20, "Number of tasks.", min: 1).FromCommandLineOnly();

    private static readonly Flag<string> Backend =
        Flag.Choice("backend", "plain", "What runs the tasks. Containers need root.", "plain", "docker", "runc").FromCommandLineOnly();

    public static readonly FlagSet Set =
        new("mesos bench rotation", "Measures the memory that log rotation adds to a task.", [Backend, Count]);

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var (name, count) = (flags.Get(Backend), flags.Get(Count));
        await using var backend = name == "plain" ? null : await ContainerBackend.Start(name, cancel);
        var (without, with) = (await Measure("--no-container_log_rotation"), await Measure("--container_log_size=256KB"));
        return new JsonObject
        {
            ["bench"] = "rotation",
            ["backend"] = name,
            ["count"] = count,
            ["without_mb"] = Math.Round(without, 3),
            ["with_mb"] = Math.Round(with, 3),
            ["added_mb"] = Math.Round(with - without, 3),
        };

        async Task<double> Measure(params string[] rotation)
        {
            await using var silo = await BenchProgram.Silo();
            await using var connection = await MasterConnection.Connect(silo.Master, cancel: cancel);

            // Usage calls would be children of the agent too.
            await using var tasks = await IdleTasks.Start(
                silo, connection, backend, count, ["--resource_monitoring_interval=1hrs", .. rotation], cancel);
            return Directory.GetDirectories($"/proc/{tasks.AgentPid}/task")
                .SelectMany(thread => File.ReadAllText(thread + "/children").Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .SelectMany(child => File.ReadLines($"/proc/{child}/smaps_rollup"))
                .Where(line => line.StartsWith("Pss:", StringComparison.Ordinal))
                .Sum(line => double.Parse(line["Pss:".Length..^" kB".Length], CultureInfo.InvariantCulture)) / 1024 / count;
        }
    }
}
