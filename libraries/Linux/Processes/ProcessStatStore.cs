using System.Globalization;
using MesosOrleans.Launcher;

namespace MesosOrleans.Linux;

/// <summary>Reads /proc/PID/stat.</summary>
internal static class ProcessStatStore
{
    /// <summary>The file has 52 numbers of at most 20 digits, and the kernel gives all of it to one read.</summary>
    private const int MaxBytes = 2048;

    /// <summary>Returns null if there is no such process, or if /proc hides it.</summary>
    public static ProcessStat? Read(int pid)
    {
        var file = Native.Open("/proc/" + pid + "/stat", 0);
        if (file < 0) return null;

        Span<byte> text = stackalloc byte[MaxBytes];
        var length = Descriptors.Read(file, text);
        Native.close(file);
        return length > 0 ? ProcessStat.Parse(pid, text[..length]) : null;
    }

    /// <summary>All processes of this machine.</summary>
    public static List<ProcessStat> All()
    {
        var found = new List<ProcessStat>();
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(directory.AsSpan()), CultureInfo.InvariantCulture, out var pid)) continue;
            if (Read(pid) is { } stat) found.Add(stat);
        }

        return found;
    }
}
