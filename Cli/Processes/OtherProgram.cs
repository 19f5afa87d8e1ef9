using System.Runtime.InteropServices;
using MesosOrleans.Launcher;

namespace MesosOrleans.Cli.Processes;

/// <summary>A program of this repository that this one starts but does not reference.</summary>
internal sealed class OtherProgram(string project, string assembly, string? nativeName = null)
{
    public static readonly OtherProgram Silo = new("Silo", "MesosOrleans.Silo.dll");
    public static readonly OtherProgram Agent = new("AgentHost", "MesosOrleans.AgentHost.dll", "mesos-agent");
    public static readonly OtherProgram Bench = new("Bench", "MesosOrleans.Bench.dll");

    /// <summary>The command line that starts it. A release has a native build of the agent beside its assembly.</summary>
    public string[] CommandLine(IEnumerable<string> args)
    {
        var managed = ProgramFiles.Find(project, assembly);
        var native = nativeName is null ? null : Path.Combine(Path.GetDirectoryName(managed)!, nativeName);
        return native is not null && IsExecutable(native) ? [native, .. args] : [ProgramFiles.Dotnet(), managed, .. args];
    }

    /// <summary>
    /// Turns this process into the other program (exec), so that its input, outputs, signals, process ID and exit code are those of this one, with nothing in between.
    /// Does not return if all goes well.
    /// </summary>
    public int Become(string[] args) => Execute(CommandLine(args));

    private static bool IsExecutable(string path) =>
        !OperatingSystem.IsWindows() && File.Exists(path) && File.GetUnixFileMode(path).HasFlag(UnixFileMode.UserExecute);

    public static int Execute(string[] line)
    {
        _ = Native.execv(line[0], [.. line, null]);
        throw new CliException($"cannot start {line[0]}: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");
    }
}
