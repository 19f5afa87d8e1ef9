using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>The resources that a task asks for.</summary>
internal static class TaskAmounts
{
    /// <summary>In thousandths, and in the order in which Marathon reports a shortage.</summary>
    public static (string Name, long Amount)[] ScalarsOf(TaskTemplate task) =>
        [("cpus", Milli(task.Cpus)), ("mem", Milli(task.Mem)), ("disk", Milli(task.Disk)), ("gpus", Milli(task.Gpus))];

    /// <summary>The scalars and these host ports, without roles.</summary>
    public static Resources Of(TaskTemplate task, IEnumerable<int?> ports)
    {
        var scalars = ScalarsOf(task).Select(scalar => Resource.Scalar(scalar.Name, scalar.Amount));
        var ranges = Resource.OfRanges(HostPorts.Name, HostPorts.RangesOf(ports));
        return Resources.Of([.. scalars, ranges]).Allocatable;
    }

    public static long Milli(double value) => (long)Math.Round(value * 1000);
}
