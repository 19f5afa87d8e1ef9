using System.Runtime.InteropServices;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Exec;

/// <summary>Plain reads and writes. .NET's console edits a terminal's input by lines, and hides a closed pipe from the writer.</summary>
internal static partial class StandardStreams
{
    private const int Interrupted = 4, WouldBlock = 11, BrokenPipe = 32, SigPipe = 13;

    public const int ReaderGone = ExitCodes.SignalBase + SigPipe;

    /// <summary>Returns 0 at the end of the input.</summary>
    public static int Read(Span<byte> buffer)
    {
        while (true)
        {
            var count = (int)read(0, buffer, buffer.Length);
            if (count >= 0 || !AwaitRetry(0, isWrite: false)) return Math.Max(0, count);
        }
    }

    /// <summary>Returns false if nobody reads the stream any more.</summary>
    public static bool Write(int fd, ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var count = (int)write(fd, bytes, bytes.Length);
            if (count >= 0) bytes = bytes[count..];
            else if (Marshal.GetLastPInvokeError() == BrokenPipe) return false;
            else if (!AwaitRetry(fd, isWrite: true)) throw new CliException($"cannot write: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        return true;
    }

    private static bool AwaitRetry(int fd, bool isWrite)
    {
        const int readable = 1, writable = 4;
        if (Marshal.GetLastPInvokeError() is not (Interrupted or WouldBlock)) return false;
        _ = poll([fd, isWrite ? writable : readable], 1, Timeout.Infinite);
        return true;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint read(int fd, Span<byte> buffer, nint count);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint write(int fd, ReadOnlySpan<byte> buffer, nint count);

    [LibraryImport("libc")]
    private static partial int poll(Span<int> descriptor, nuint count, int timeout);
}
