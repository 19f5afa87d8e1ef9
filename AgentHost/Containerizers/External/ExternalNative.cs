using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Launcher;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.AgentHost.Containerizers.External;

/// <summary>The system calls that start a containerizer program and look at what it left in its pipe.</summary>
internal static unsafe class ExternalNative
{
    /// <summary>A pipe that no other process inherits.</summary>
    /// <exception cref="LaunchFailedException">The system has none to give.</exception>
    public static (SafePipeHandle Read, SafePipeHandle Write) Pipe()
    {
        var ends = stackalloc int[2];
        return Native.pipe2(ends, Native.CloseOnExec) == 0
            ? (new SafePipeHandle(ends[0], ownsHandle: true), new SafePipeHandle(ends[1], ownsHandle: true))
            : throw new LaunchFailedException("cannot create a pipe", Marshal.GetLastPInvokeError());
    }

    /// <exception cref="LaunchFailedException">It cannot be opened.</exception>
    public static SafeFileHandle OpenNull()
    {
        var fd = Native.Open("/dev/null", Descriptors.ReadWrite);
        return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw new LaunchFailedException("cannot open /dev/null", Marshal.GetLastPInvokeError());
    }

    /// <summary>Reads all of a file of the kernel's about a process: most that are looked at have ended or are none of ours, which is no exception here.</summary>
    /// <param name="path">The file.</param>
    /// <param name="into">Where it is then; replaced by a larger one if need be.</param>
    /// <returns>How many bytes; 0 if it cannot be read.</returns>
    public static int Read(string path, ref byte[] into)
    {
        var fd = Native.Open(path, 0);
        if (fd < 0) return 0;
        var length = 0;
        for (nint count = 1; count > 0; length += (int)count)
        {
            if (length == into.Length) Array.Resize(ref into, length * 2);
            fixed (byte* start = into) count = Math.Max(0, Native.read(fd, start + length, into.Length - length));
        }

        Native.close(fd);
        return length;
    }

    /// <summary>True if reading would give something now: bytes, or the end.</summary>
    public static bool IsReadable(SafePipeHandle pipe)
    {
        var question = new Native.PollFd { Fd = (int)pipe.DangerousGetHandle(), Events = Native.PollIn };
        return Native.poll(&question, 1, 0) > 0;
    }

    /// <summary>The raw status of a child that has ended; null while it has not.</summary>
    public static int? StatusOf(int pid)
    {
        int status;
        return Native.waitpid(pid, &status, Native.NoHang) == pid ? status : null;
    }
}
