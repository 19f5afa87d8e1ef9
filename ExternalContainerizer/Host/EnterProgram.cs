using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>
/// <c>enter STDOUT STDERR PROGRAM ARGUMENTS…</c>, the first process of a Docker container: appends its outputs to the two files, which are in the mounted sandbox, and becomes the program.
/// </summary>
internal static class EnterProgram
{
    public const string Command = "enter";

    /// <summary>As shells have it: the program was not found, cannot be executed; and as Docker has it: not even its outputs could be opened.</summary>
    public const int NotFound = 127, NotExecutable = 126, NoOutput = 125;

    private const int Missing = 2;

    public static int Run(ReadOnlySpan<string> words)
    {
        if (words.Length < 3) return NoOutput;
        for (var fd = 1; fd <= 2; fd++)
        {
            var file = Native.Open(words[fd - 1], Native.WriteOnly | Native.Append);
            if (file < 0 || Native.dup2(file, fd) < 0) return NoOutput;
        }

        Native.KeepDescriptorsFromCommand(3);
        return Become(words[2..]);
    }

    /// <summary>Carries out <see cref="Plans.ChdirCommand"/>.</summary>
    public static int RunIn(string directory, ReadOnlySpan<string> command)
    {
        if (Native.chdir(directory) == 0) return Become(command);

        var reason = Marshal.GetPInvokeErrorMessage(Native.Errno);
        Complain($"cannot enter the working directory {directory}: {reason}; choose one that exists and that the task's user can reach");
        return NotExecutable;
    }

    /// <summary>Makes a descriptor another name of an open file.</summary>
    public static void Duplicate(int from, int to) => Native.dup2(from, to);

    public static int Become(ReadOnlySpan<string> command)
    {
        var errno = ProcessSpawner.Become(command[0], command.ToArray());
        Complain($"cannot execute {command[0]}: {Marshal.GetPInvokeErrorMessage(errno)}");
        return errno == Missing ? NotFound : NotExecutable;
    }

    private static void Complain(string line) => _ = Descriptors.Write(2, Encoding.UTF8.GetBytes(line + "\n"));
}
