using System.Net.Sockets;
using System.Runtime.InteropServices;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// Recognizes an executor in a container that a containerizer for Mesos 0.19 has started, for example with <c>docker run</c>. Such a
/// process has no token, no known ancestor and its own PID namespace, but its working directory is the mounted sandbox.
/// </summary>
internal static class SandboxPeer
{
    private const int SolSocket = 1, SoPeerCred = 17;

    /// <summary>True if the peer of a Unix socket runs in the sandbox, as the sandbox's owner or as root.</summary>
    public static bool RunsIn(Socket accepted, string sandbox)
    {
        if (accepted.AddressFamily != AddressFamily.Unix) return false;
        Span<uint> credentials = stackalloc uint[3];
        accepted.GetRawSocketOption(SolSocket, SoPeerCred, MemoryMarshal.AsBytes(credentials));
        var (pid, user) = (credentials[0], credentials[1]);
        if (user != 0 && user != FileStatusStore.Of(sandbox)?.UserId) return false;

        // Paths cannot be compared, because a container has its own mounts.
        return FileStatusStore.LocationBehind(sandbox) is { } location && location == FileStatusStore.LocationBehind($"/proc/{pid}/cwd");
    }
}
