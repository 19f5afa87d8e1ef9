using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;

namespace MesosOrleans.Machines;

/// <summary>The operator's actions or probes. The directory is read anew each time, so programs can be added without a restart.</summary>
internal sealed class ProgramDirectory(string? path)
{
    /// <summary>The exit code of <c>timeout</c> when the time is up.</summary>
    public const int TimedOut = 124;

    /// <summary>Starts the program in a shell script. <c>timeout</c> ends its whole process group, even if this process is gone.</summary>
    public const string Command = "timeout -k 5 \"$1\" \"$0\" </dev/null";

    private const string SearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <summary>Leaves out hidden files and editors' backups. A directory that cannot be read has no programs.</summary>
    public ImmutableArray<string> Names()
    {
        try
        {
            var files = path is null ? [] : new DirectoryInfo(path).GetFiles();
            return [.. files.Select(file => file.Name).Where(MachineFlags.IsProgramName).Order(StringComparer.Ordinal)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public ProcessStartInfo Prepare(string script, string name, TimeSpan timeout)
    {
        var seconds = timeout.TotalSeconds.ToString(CultureInfo.InvariantCulture);
        var start = ChildEnvironment.Plugin.StartInfo("/bin/sh", ["-c", script, Path.Combine(path!, name), seconds]);
        start.WorkingDirectory = path;
        start.Environment.TryAdd("PATH", SearchPath);
        start.Environment.TryAdd("HOME", "/");
        return start;
    }
}
