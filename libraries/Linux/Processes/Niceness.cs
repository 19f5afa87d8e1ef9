using System.Runtime.InteropServices;

namespace MesosOrleans.Linux;

/// <summary>Lets work in the background give way to the threads that serve calls (setpriority(2)). Only on Linux has each thread a niceness of its own, which the threads that it starts inherit.</summary>
internal static partial class Niceness
{
    /// <summary>So much nicer than the process: a tenth of the weight, with which the work still ends when no processor is idle.</summary>
    public const int Nicer = 10;

    /// <summary>PRIO_PROCESS, which Linux applies to one thread.</summary>
    private const int OneThread = 0;

    /// <summary>Where that is refused, the thread stays as it is.</summary>
    /// <param name="thread">As Linux numbers it.</param>
    public static void GiveWay(int thread)
    {
        if (OperatingSystem.IsLinux())
        {
            _ = setpriority(OneThread, thread, getpriority(OneThread, Environment.ProcessId) + Nicer);
        }
    }

    [LibraryImport("libc")]
    private static partial int getpriority(int which, int who);

    [LibraryImport("libc")]
    private static partial int setpriority(int which, int who, int nice);
}
