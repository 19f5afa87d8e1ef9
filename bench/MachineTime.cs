using System.Globalization;

namespace MesosOrleans.Bench;

/// <summary>What the processors of this machine have done so far, in the kernel's ticks. On a shared machine it tells a slow program from a busy neighbour.</summary>
/// <param name="Worked">Ticks in which they ran something.</param>
/// <param name="Waited">Ticks in which they had something to run, and the host of this virtual machine ran something else.</param>
internal readonly record struct MachineTime(long Worked, long Waited)
{
    /// <summary>The name of <see cref="StolenSince"/> among the figures of a bench.</summary>
    public const string Stolen = "stolen";

    private const string Path = "/proc/stat";

    /// <summary>Zeros where the kernel does not tell.</summary>
    public static MachineTime Now() =>
        File.Exists(Path) && Ticks(File.ReadLines(Path).First()) is [var user, var nice, var system, _, _, var interrupts, var softInterrupts, var steal, ..]
            ? new MachineTime(user + nice + system + interrupts + softInterrupts, steal)
            : default;

    /// <summary>Of the time that the processors were wanted, the share in which they were not to be had: 0 to 1.</summary>
    public double StolenSince(MachineTime before) => Math.Round((double)(Waited - before.Waited) / Math.Max(1, Worked - before.Worked + Waited - before.Waited), 2);

    private static long[] Ticks(string line) => [.. line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(number => long.Parse(number, CultureInfo.InvariantCulture))];
}
