namespace MesosOrleans.Bench;

/// <summary>A silo exits when it is voted dead. The bench must then fail, and not time a recovery from that.</summary>
internal static class SiloWatch
{
    /// <exception cref="BenchException">One of the silos exited before the work was done.</exception>
    public static async Task WhileAllLive(IEnumerable<BenchProgram> silos, Task work)
    {
        using var done = new CancellationTokenSource();
        var first = await Task.WhenAny([work, .. silos.Select(silo => silo.Exited(done.Token))]);
        await done.CancelAsync();
        await (first == work ? work : throw new BenchException("a silo has exited, as it does when the others vote it dead"));
    }
}
