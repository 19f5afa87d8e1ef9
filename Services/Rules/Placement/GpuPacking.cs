using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// Orders the offers that a task fits, so that whole GPU machines stay free for large tasks. A task takes the offer with the fewest free
/// GPUs. Work with GPUs therefore fills one machine after another, and other work goes to a machine with free GPUs last.
/// </summary>
internal static class GpuPacking
{
    /// <summary>Offers arrive one by one. Those with GPUs are held this long, so that there is a choice among them.</summary>
    public static readonly TimeSpan GatherPeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>The lowest rank gets the task. Among equals the smaller machine goes first, since large tasks need more CPUs.</summary>
    public static (long Gpus, long Cpus) RankOf(Resources free, bool isKeptWhole) =>
        free.Milli("gpus") is > 0 and var gpus ? (gpus, isKeptWhole ? long.MaxValue : free.Milli("cpus")) : default;

    /// <summary>
    /// The rank for a service, which has so many copies in the offer's zone, on its machine and on its agent. Copies always spread over
    /// zones. Those with GPUs then pack, and the others spread over machines.
    /// </summary>
    public static (int, (long, long), int, int, (long, long), double) RankOf(
        TaskTemplate task, Resources free, bool isKeptWhole, (int Zone, int Host, int Agent) copies)
    {
        var fit = RankOf(free, isKeptWhole);
        return (copies.Zone, task.Gpus > 0 ? fit : (Math.Sign(fit.Gpus), 0), copies.Host, copies.Agent, fit, -free.Cpus);
    }

    public static bool HasGpus(Resources resources) => resources.Milli("gpus") > 0;
}
