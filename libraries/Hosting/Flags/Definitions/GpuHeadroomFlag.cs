namespace MesosOrleans.Flags;

internal static class GpuHeadroomFlag
{
    public const int DefaultPercent = 1;

    public static readonly Flag<decimal> Share = Flag.Of("whole_gpu_machines", FlagKinds.Percent, $"{DefaultPercent}%",
        "Share of the largest GPU machines, rounded down, that services and jobs keep for tasks that take all their GPUs.");
}
