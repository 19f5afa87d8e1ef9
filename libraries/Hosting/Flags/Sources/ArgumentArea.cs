using System.Globalization;

namespace MesosOrleans.Flags;

/// <summary>The part of a process's memory that the kernel shows as its command line.</summary>
internal sealed record ArgumentArea(int Pid, string Name, int Parent, nint Start, int Length)
{
    // The positions of ppid, arg_start and arg_end in proc_pid_stat(5), counted from the field behind the name.
    private const int ParentField = 1, StartField = 45, EndField = 46;

    /// <summary>Returns null if the system does not tell where the arguments lie.</summary>
    public static ArgumentArea? Of(int pid)
    {
        var stat = pid == Environment.ProcessId ? "/proc/self/stat" : $"/proc/{pid}/stat";
        if (!OperatingSystem.IsLinux() || !File.Exists(stat)) return null;

        var text = File.ReadAllText(stat);
        var nameEnd = text.LastIndexOf(')');
        var fields = text[(nameEnd + 2)..].Split(' ');
        if (fields.Length <= EndField) return null;

        var name = text[(text.IndexOf('(', StringComparison.Ordinal) + 1)..nameEnd];
        var parent = int.Parse(fields[ParentField], CultureInfo.InvariantCulture);
        var start = nint.Parse(fields[StartField], CultureInfo.InvariantCulture);
        var end = nint.Parse(fields[EndField], CultureInfo.InvariantCulture);
        return start > 0 && end > start ? new(pid, name, parent, start, (int)(end - start)) : null;
    }
}
