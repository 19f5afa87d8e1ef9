using System.Runtime.InteropServices;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>The system calls that connect the agent to a launcher.</summary>
internal static unsafe class LauncherNative
{
    public const int SigCont = 18;

    private const int UnixFamily = 1, StreamCloseOnExec = 1 | 0x80000;

    /// <summary>Two ends of a stream that no process started by the agent inherits.</summary>
    public static (int Ours, int Theirs) SocketPair()
    {
        var ends = stackalloc int[2];
        return Native.socketpair(UnixFamily, StreamCloseOnExec, 0, ends) == 0
            ? (ends[0], ends[1])
            : throw new LaunchFailedException("cannot create the control channel of a launcher", Marshal.GetLastPInvokeError());
    }

    /// <summary>A descriptor that can only be gone by, or -1.</summary>
    public static int OpenDirectory(string path) => Native.Open(path, Descriptors.PathOnly);
}
