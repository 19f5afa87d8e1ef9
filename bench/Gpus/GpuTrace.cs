using System.Globalization;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Gpus;

/// <summary>A task of the trace. It gets whole GPUs, but only the thousandths that it asked for count as allocated.</summary>
internal sealed record TraceTask(TaskTemplate Template, long RequestedMilli);

/// <summary>A task that the trace's cluster has run. Its times are seconds.</summary>
/// <param name="Template">It gets whole GPUs.</param>
/// <param name="Arrival">When it was created.</param>
/// <param name="Duration">From its start to its deletion.</param>
/// <param name="Class">The column <c>qos</c>.</param>
internal sealed record TimedTask(TaskTemplate Template, long Arrival, long Duration, string Class)
{
    public bool IsUrgent => Class == "LS";

    public bool IsSpare => Class == "BE";
}

/// <summary>Alibaba's GPU trace of 2023 ("openb"), from "Beware of Fragmentation" (Weng and others, USENIX ATC 2023).</summary>
internal sealed record GpuTrace(SlaveInfo[] Machines, TraceTask[] Tasks)
{
    public const string MachinesFile = "openb_node_list_gpu_node.csv", TasksFile = "openb_pod_list_default.csv";

    public long CapacityMilli { get; } = Machines.Sum(machine => machine.Resources.Milli("gpus"));

    /// <exception cref="BenchException">A file is missing or damaged.</exception>
    public static GpuTrace Read(string folder, string tasksFile)
    {
        var machines = Rows(Path.Combine(folder, MachinesFile), "cpu_milli", "memory_mib", "gpu").Select((row, index) => new SlaveInfo
        {
            Id = new($"m{index:D6}"),
            Hostname = $"m{index:D6}",
            Checkpoint = true,
            Resources = Resources.Of(
                Resource.Scalar("cpus", row[0]), Resource.Scalar("mem", row[1] * 1000), Resource.Scalar("gpus", row[2] * 1000)),
        });
        var tasks = Rows(Path.Combine(folder, tasksFile), "cpu_milli", "memory_mib", "num_gpu", "gpu_milli")
            .Select(row => new TraceTask(new() { Cpus = row[0] / 1000.0, Mem = row[1], Gpus = (int)row[2] }, row[2] * row[3]));
        var trace = new GpuTrace([.. machines], [.. tasks]);
        return trace.CapacityMilli > 0 && trace.Tasks.Any(task => task.RequestedMilli > 0)
            ? trace
            : throw new BenchException($"the trace in {folder} needs a machine with GPUs and a task that asks for some");
    }

    /// <summary>The tasks that have a start time, in the order of their arrival.</summary>
    public static IEnumerable<TimedTask> ReadTimed(string folder)
    {
        var path = Path.Combine(folder, TasksFile);
        var rows = Cells(path, "cpu_milli", "memory_mib", "num_gpu", "creation_time", "deletion_time", "scheduled_time", "qos");
        List<TimedTask> tasks = [];
        foreach (var (row, cells) in rows.Index().Where(one => one.Item[5] != ""))
        {
            var numbers = Numbers(cells[..^1], row, path);
            var template = new TaskTemplate { Cpus = numbers[0] / 1000.0, Mem = numbers[1], Gpus = (int)numbers[2] };
            tasks.Add(new(template, numbers[3], numbers[4] - numbers[5], cells[^1]));
        }

        return tasks.OrderBy(task => task.Arrival);
    }

    /// <summary>The shuffled tasks and then random repeats, as far as they ask for at most this share of all GPUs.</summary>
    public IEnumerable<TraceTask> Arrivals(int seed, int demandPercent)
    {
        var (random, shuffled, asked) = (new Random(seed), Tasks.ToArray(), 0L);
        random.Shuffle(shuffled);
        for (var i = 0; ; i++)
        {
            var task = i < shuffled.Length ? shuffled[i] : Tasks[random.Next(Tasks.Length)];
            if ((asked += task.RequestedMilli) * 100 > CapacityMilli * demandPercent) yield break;
            yield return task;
        }
    }

    private static List<long[]> Rows(string path, params string[] columns) =>
        [.. Cells(path, columns).Select((cells, row) => Numbers(cells, row, path))];

    private static long[] Numbers(string[] cells, int row, string path) => Array.ConvertAll(cells, cell =>
        long.TryParse(cell, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new BenchException($"row {row + 1} of {path} has no whole number in one of its columns, but '{cell}'"));

    private static List<string[]> Cells(string path, params string[] columns)
    {
        if (!File.Exists(path)) throw new BenchException($"{path} does not exist: give the folder that holds the trace's CSV files");
        var lines = File.ReadAllLines(path).Where(line => line.Length > 0).Select(line => line.Split(',')).ToList();
        var places = Array.ConvertAll(columns, column => Array.IndexOf(lines.FirstOrDefault([]), column));
        if (places.Contains(-1)) throw new BenchException($"{path} needs the columns {string.Join(", ", columns)}");
        return [.. lines.Skip(1).Select(cells => Array.ConvertAll(places, place => cells.ElementAtOrDefault(place) ?? ""))];
    }
}
