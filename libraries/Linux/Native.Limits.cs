using System.Runtime.InteropServices;

namespace MesosOrleans.Launcher;

internal static unsafe partial class Native
{
    /// <summary>This process's hard limit of a resource of setrlimit(2).</summary>
    public static ulong HardLimit(int resource)
    {
        var limits = stackalloc ulong[2];
        return getrlimit(resource, limits) == 0 ? limits[1] : 0;
    }

    /// <summary>The machine's memory in bytes, whatever the limits of this process are.</summary>
    public static long MachineMemory() => get_phys_pages() * Environment.SystemPageSize;

    [LibraryImport("libc")]
    private static partial int getrlimit(int resource, ulong* limits);

    [LibraryImport("libc")]
    private static partial long get_phys_pages();
}
