using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Containerizers.Mesos;

namespace MesosOrleans.CommandExecutor;

/// <summary>Replaces this process with a program.</summary>
internal static unsafe partial class Exec
{
    private const int SigPipe = 13, DefaultAction = 0, CannotExecute = 127;

    /// <summary>Returns only if the program cannot be started.</summary>
    public static int Run(string program, string[] argv)
    {
        using var words = new NativeStrings([program, .. argv]);
        // The runtime ignores SIGPIPE, and the program would inherit that.
        _ = signal(SigPipe, DefaultAction);
        _ = execvp(words.Pointers[0], words.Pointers + 1);
        var reason = Marshal.GetLastPInvokeErrorMessage();
        Console.Error.WriteLine($"mesos-executor: cannot start {program}: {reason}");
        return CannotExecute;
    }

    [LibraryImport("libc")]
    private static partial nint signal(int number, nint action);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int execvp(byte* file, byte** argv);
}
