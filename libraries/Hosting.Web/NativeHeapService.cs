using System.Runtime.InteropServices;

namespace MesosOrleans.Web;

/// <summary>
/// Has the C library give back what is free in its heaps. .NET's compiler works there, on whichever thread needs a method, and glibc keeps for each thread the most that it ever took: 35 MB of a
/// silo that uses 8. With a C library that lacks these functions it does nothing.
/// </summary>
internal sealed class NativeHeapService(TimeProvider time) : BackgroundService
{
    /// <summary>Between two times; one took 0.1 to 3 ms in a silo under light load.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var program = NativeLibrary.GetMainProgramHandle();
        if (!NativeLibrary.TryGetExport(program, "malloc_trim", out var trim) || !NativeLibrary.TryGetExport(program, "mallopt", out var option))
        {
            return;
        }

        KeepThreshold(option);
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Trim(trim);
        }
    }

    /// <summary>The end of a thread's heap is given back only beyond this threshold, which glibc raises with each large block that is freed, unless it was set (mallopt(3)).</summary>
    private static unsafe void KeepThreshold(nint option)
    {
        const int TrimThreshold = -1, DefaultBytes = 128 * 1024;
        _ = ((delegate* unmanaged<int, int, int>)option)(TrimThreshold, DefaultBytes);
    }

    private static unsafe void Trim(nint trim) => _ = ((delegate* unmanaged<nuint, int>)trim)(0);
}
