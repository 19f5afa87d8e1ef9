using MesosOrleans.Bench.Scale;

namespace MesosOrleans.Bench.Failover;

/// <summary>What the surviving silos use together during one failover.</summary>
internal sealed class SiloUsage : IDisposable
{
    private const double Megabyte = 1024 * 1024;

    private readonly BenchProgram[] _silos;
    private readonly double _cpuBefore;
    private readonly Timer _sampler;
    private double _peak;

    private SiloUsage(BenchProgram[] silos)
    {
        (_silos, _cpuBefore) = (silos, silos.Sum(silo => silo.CpuSeconds));
        _sampler = new Timer(_ => _peak = Math.Max(_peak, silos.Sum(silo => silo.ResidentMegabytes)), null, 0, 100);
    }

    /// <summary>Collects all garbage first, so that the peak is not that of the bench's setup.</summary>
    public static async Task<SiloUsage> Begin(BenchProgram[] silos, CancellationToken cancel)
    {
        await HeapMegabytes(silos, cancel);
        return new SiloUsage(silos);
    }

    public async Task<(double CpuSeconds, double PeakMegabytes, double HeapMegabytes)> End(CancellationToken cancel)
    {
        await _sampler.DisposeAsync();
        return (_silos.Sum(silo => silo.CpuSeconds) - _cpuBefore, _peak, await HeapMegabytes(_silos, cancel));
    }

    public void Dispose() => _sampler.Dispose();

    private static async Task<double> HeapMegabytes(BenchProgram[] silos, CancellationToken cancel)
    {
        var bytes = 0L;
        foreach (var silo in silos)
        {
            bytes += (await HeapFilter.Ask(silo, cancel)).InUse;
        }

        return bytes / Megabyte;
    }
}
