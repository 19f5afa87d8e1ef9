using System.Runtime.InteropServices;
using MesosOrleans.Linux;

namespace MesosOrleans.CommandExecutor;

/// <summary>Replaces this process with a program.</summary>
internal static class Exec
{
    private const int CannotExecute = 127;

    /// <summary>Returns only if the program cannot be started.</summary>
    public static int Run(string program, string[] argv)
    {
        var errno = ProcessSpawner.Become(program, argv);
        var reason = Marshal.GetPInvokeErrorMessage(errno);
        Console.Error.WriteLine($"mesos-executor: cannot start {program}: {reason}");
        return CannotExecute;
    }
}
