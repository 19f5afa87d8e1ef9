using System.Net.Sockets;
using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Sandboxes;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// Recognizes an executor in a container that a containerizer for Mesos 0.19 has started, for example with <c>docker run</c>. Such a
/// process has no token, no known ancestor and its own PID namespace, but its working directory is the mounted sandbox.
/// </summary>
internal static partial class SandboxPeer
{
    private const int SolSocket = 1, SoPeerCred = 17, CurrentDirectory = -100;

    // STATX_INO, and indexes into struct statx.
    private const int WantInode = 0x100, Inode = 4, Device = 17, Words = 32;

    /// <summary>True if the peer of a Unix socket runs in the sandbox, as the sandbox's owner or as root.</summary>
    public static bool RunsIn(Socket accepted, string sandbox)
    {
        if (accepted.AddressFamily != AddressFamily.Unix) return false;
        Span<uint> credentials = stackalloc uint[3];
        accepted.GetRawSocketOption(SolSocket, SoPeerCred, MemoryMarshal.AsBytes(credentials));
        var (pid, user) = (credentials[0], credentials[1]);
        return (user == 0 || user == FileStatusStore.Of(sandbox)?.UserId)
            && Identity(sandbox) is { } identity && identity == Identity($"/proc/{pid}/cwd");
    }

    // Paths cannot be compared, because a container has its own mounts.
    private static (ulong Device, ulong Inode)? Identity(string path)
    {
        Span<ulong> status = stackalloc ulong[Words];
        return Statx(CurrentDirectory, path, 0, WantInode, status) == 0 ? (status[Device], status[Inode]) : null;
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, int mask, Span<ulong> result);
}
