using System.Runtime.InteropServices;

namespace MesosOrleans.Launcher;

/// <summary>System calls on pipes and other file descriptors.</summary>
internal static unsafe partial class Descriptors
{
    public const int ReadWrite = 2, PathOnly = 0x200000, CurrentDirectory = -100;

    /// <exception cref="IOException">The result is that of a failed system call.</exception>
    public static int Checked(int result, string failure) =>
        result >= 0 ? result : throw new IOException(failure + ": " + Marshal.GetLastPInvokeErrorMessage());

    public static (int Read, int Write) Pipe()
    {
        var ends = stackalloc int[2];
        Checked(Native.pipe2(ends, Native.CloseOnExec), "cannot make a pipe");
        Share(ends[0]);
        return (ends[0], ends[1]);
    }

    /// <summary>Lets a command of another user reopen the pipe, as it does when it writes to /dev/stdout.</summary>
    public static void Share(int pipe) => _ = fchmod(pipe, 0b110_110_110);

    public static void SetNonBlocking(int fd) => SetStatusFlags(fd, Native.NonBlocking);

    /// <summary>
    /// Follows each non-blocking open of a file that .NET is to use. .NET reads and writes a non-blocking descriptor like a pipe, and
    /// silently ignores the offset.
    /// </summary>
    public static void SetBlocking(int fd)
    {
        const int getFlags = 3;
        SetStatusFlags(fd, fcntl(fd, getFlags, 0) & ~Native.NonBlocking);
    }

    /// <summary>Replaces the flags that can change after the opening, such as those for appending and blocking.</summary>
    public static void SetStatusFlags(int fd, int flags)
    {
        const int setFlags = 4;
        _ = fcntl(fd, setFlags, flags);
    }

    /// <summary>Makes one read(2), and returns its result.</summary>
    public static int Read(int fd, Span<byte> buffer)
    {
        fixed (byte* start = buffer) return (int)Native.read(fd, start, buffer.Length);
    }

    /// <summary>Makes one write(2), and returns its result.</summary>
    public static int Write(int fd, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* start = bytes) return (int)Native.write(fd, start, bytes.Length);
    }

    /// <summary>Waits for one of the events of poll(2), or for a signal.</summary>
    public static void Await(int fd, short events)
    {
        var poll = new Native.PollFd { Fd = fd, Events = events };
        _ = Native.poll(&poll, 1, Timeout.Infinite);
    }

    /// <summary>Whether a read would return at once.</summary>
    public static bool IsReadable(int fd)
    {
        var poll = new Native.PollFd { Fd = fd, Events = Native.PollIn };
        return Native.poll(&poll, 1, 0) > 0;
    }

    [LibraryImport("libc", SetLastError = true)]
    public static partial int fchown(int fd, uint user, uint group);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int fcntl(int fd, int command, int argument);

    [LibraryImport("libc")]
    private static partial int fchmod(int fd, int mode);
}
