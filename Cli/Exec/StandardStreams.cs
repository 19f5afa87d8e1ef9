using System.Runtime.InteropServices;
using MesosOrleans.Launcher;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Exec;

/// <summary>Plain reads and writes. .NET's console edits a terminal's input by lines, and hides a closed pipe from the writer.</summary>
internal static class StandardStreams
{
    private const int Interrupted = 4, WouldBlock = 11, BrokenPipe = 32, SigPipe = 13;

    public const int ReaderGone = ExitCodes.SignalBase + SigPipe;

    /// <summary>Returns 0 at the end of the input.</summary>
    public static int Read(Span<byte> buffer)
    {
        while (true)
        {
            var count = Descriptors.Read(0, buffer);
            if (count >= 0 || !AwaitRetry(0, isWrite: false)) return Math.Max(0, count);
        }
    }

    /// <summary>Returns false if nobody reads the stream any more.</summary>
    public static bool Write(int fd, ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var count = Descriptors.Write(fd, bytes);
            if (count >= 0) bytes = bytes[count..];
            else if (Marshal.GetLastPInvokeError() == BrokenPipe) return false;
            else if (!AwaitRetry(fd, isWrite: true)) throw new CliException($"cannot write: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        return true;
    }

    private static bool AwaitRetry(int fd, bool isWrite)
    {
        if (Marshal.GetLastPInvokeError() is not (Interrupted or WouldBlock)) return false;
        Descriptors.Await(fd, isWrite ? Native.PollOut : Native.PollIn);
        return true;
    }
}
