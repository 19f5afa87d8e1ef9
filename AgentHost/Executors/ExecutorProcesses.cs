using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.AgentHost.Containerizers.External;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// The processes that may speak for an executor without sending its token, as <c>/proc</c> shows them.
/// <para>A process is in the executor's container if it or an ancestor is the container's first process or was started with the token.
/// A process of the executor's user counts only in the agent's PID namespace, where it could read the token anyway.
/// That keeps out other containers that run under the same user ID.</para>
/// </summary>
/// <param name="token">The executor's token.</param>
/// <param name="firstPid">Null if only an external containerizer knows it.</param>
/// <param name="userId">Null if the executor's user has no account here.</param>
internal sealed class ExecutorProcesses(string token, int? firstPid, uint? userId)
{
    private const int SolSocket = 1, SoPeerCred = 17;

    // Process IDs can be reused during a walk, which could otherwise loop.
    private const int AncestorsMax = 64;

    private static readonly byte[] TokenPrefix = Encoding.UTF8.GetBytes(ExecutorSecrets.Variable + "=");

    public static uint AgentUserId => Native.geteuid();

    /// <summary>Returns the process at the other end of a connection, or null if it is a stranger.</summary>
    /// <param name="accepted">The agent's end.</param>
    /// <param name="likelyPid">Tried before all other processes.</param>
    public int? FindPeer(Socket accepted, int likelyPid)
    {
        if (accepted.AddressFamily == AddressFamily.Unix)
        {
            Span<int> credentials = stackalloc int[3];
            accepted.GetRawSocketOption(SolSocket, SoPeerCred, MemoryMarshal.AsBytes(credentials));
            return AdmitsPeer(credentials[0], (uint)credentials[1]) ? credentials[0] : null;
        }

        var (client, server) = ((IPEndPoint)accepted.RemoteEndPoint!, (IPEndPoint)accepted.LocalEndPoint!);
        // A read of the kernel's table can skip an entry while other sockets close, so a miss is checked once more.
        var local = FindSocket(Environment.ProcessId, client, server) ?? FindSocket(Environment.ProcessId, client, server);
        foreach (var pid in Candidates(likelyPid))
        {
            // A socket that is not in the agent's network is in a container's own network, or on another machine.
            var isPeer = local is not null
                ? Holds(pid, local) && (IsOfUser(pid, local.UserId) || IsInContainer(pid))
                : IsInContainer(pid) && FindSocket(pid, client, server) is { } inside && Holds(pid, inside);
            if (isPeer) return pid;
        }

        return null;
    }

    /// <summary>The kernel reports who has connected. That process may have ended, and its ID may be another user's by now.</summary>
    public bool AdmitsPeer(int pid, uint user) => IsOfUser(pid, user) || (IsInContainer(pid) && (user == 0 || RunsAs(pid, user)));

    private static bool RunsAs(int pid, uint user) => ReadOrDefault(() =>
    {
        var line = File.ReadLines($"/proc/{pid}/status").First(one => one.StartsWith("Uid:", StringComparison.Ordinal));
        return line.Split('\t').Contains(user.ToString(CultureInfo.InvariantCulture));
    });

    private bool IsOfUser(int pid, uint user) =>
        user == userId && LinkTarget($"/proc/{pid}/ns/pid") is { } space && space == LinkTarget("/proc/self/ns/pid");

    private bool IsInContainer(int pid)
    {
        for (var depth = 0; pid > 1 && depth < AncestorsMax; depth++)
        {
            if (pid == firstPid || HasToken(pid)) return true;
            pid = ReadOrDefault(() => ProcessStatStore.Read(pid))?.Parent ?? 0;
        }

        return false;
    }

    private bool HasToken(int pid) =>
        ReadOrDefault(() => CallMark.ValueIn(File.ReadAllBytes($"/proc/{pid}/environ"), TokenPrefix)) == token;

    private static SocketEntry? FindSocket(int pid, IPEndPoint client, IPEndPoint server) =>
        ReadOrDefault(() => SocketTable.Find(File.ReadLines($"/proc/{pid}/net/tcp"), client, server))
        ?? ReadOrDefault(() => SocketTable.Find(File.ReadLines($"/proc/{pid}/net/tcp6"), client, server));

    private static bool Holds(int pid, SocketEntry socket) => ReadOrDefault(() =>
        Directory.EnumerateFileSystemEntries($"/proc/{pid}/fd").Select(LinkTarget).Contains($"socket:[{socket.Inode}]"));

    private static IEnumerable<int> Candidates(int likelyPid)
    {
        if (likelyPid > 0) yield return likelyPid;
        foreach (var pid in NewestFirst()) yield return pid;
    }

    // The agent is left out: it opens connections to addresses that tasks choose.
    private static IEnumerable<int> NewestFirst() => Directory.EnumerateDirectories("/proc")
        .Select(path => int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out var pid) ? pid : 0)
        .Where(pid => pid > 0 && pid != Environment.ProcessId)
        .OrderDescending();

    private static string? LinkTarget(string path) => ReadOrDefault(() => new FileInfo(path).LinkTarget);

    private static T? ReadOrDefault<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or the agent may not inspect it.
            return default;
        }
    }
}
