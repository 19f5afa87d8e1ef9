using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.Hosting;
using MesosOrleans.Launcher;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>What a program said and how it ended.</summary>
/// <param name="ExitCode">128 and the signal's number, if one ended it.</param>
/// <param name="Output">Its standard output.</param>
/// <param name="Errors">Its standard error.</param>
internal sealed record ToolResult(int ExitCode, string Output, string Errors);

/// <summary>Runs a program to its end.</summary>
internal static class ToolClient
{
    private const uint MemoryFileCloseOnExec = 1;

    /// <exception cref="ContainerizerException">It cannot be started.</exception>
    public static ToolResult Run(IReadOnlyList<string> words) => Run(words, null, CancellationToken.None);

    /// <summary>The input is a file in memory, so it may hold secrets. Cancellation kills the program.</summary>
    public static ToolResult Run(
        IReadOnlyList<string> words, string? stdin, CancellationToken cancellation, ChildEnvironment? inherited = null)
    {
        var (output, outputEnd) = ChildProgram.Pipe();
        var (errors, errorsEnd) = ChildProgram.Pipe();
        using var outputReader = new StreamReader(new FileStream(new(output, ownsHandle: true), FileAccess.Read, 0), Encoding.UTF8);
        using var errorsReader = new StreamReader(new FileStream(new(errors, ownsHandle: true), FileAccess.Read, 0), Encoding.UTF8);
        var input = stdin is null ? ChildProgram.Open("/dev/null", toAppend: false) : MemoryFile(stdin);
        int pid;
        try
        {
            pid = ChildProgram.Start(words, input, outputEnd, errorsEnd, inherited);
        }
        finally
        {
            Native.close(input);
            Native.close(outputEnd);
            Native.close(errorsEnd);
        }

        var complaint = "";
        var reading = new Thread(() => complaint = errorsReader.ReadToEnd());
        reading.Start();
        string text;
        using (cancellation.Register(() => Native.kill(-pid, Native.SigKill)))
        {
            text = outputReader.ReadToEnd();
            reading.Join();
        }

        var status = ChildProgram.Await(pid);
        cancellation.ThrowIfCancellationRequested();
        return new ToolResult(new Ending(status, false, null).ExitCode, text, complaint);
    }

    private static int MemoryFile(string text)
    {
        var descriptor = Native.memfd_create("input", MemoryFileCloseOnExec);
        if (descriptor < 0) throw new ContainerizerException($"a file in memory cannot be made: {Marshal.GetLastPInvokeErrorMessage()}");
        using var file = new Microsoft.Win32.SafeHandles.SafeFileHandle(descriptor, ownsHandle: false);
        RandomAccess.Write(file, Encoding.UTF8.GetBytes(text), 0);
        return descriptor;
    }
}
