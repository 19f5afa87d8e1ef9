using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using MesosOrleans.AgentHost.Networks;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>The network in which a task listens.</summary>
/// <param name="Namespace">The file of its namespace; null for the host's network.</param>
/// <param name="Ports">The published TCP ports.</param>
internal sealed record TaskNetwork(string? Namespace, ImmutableArray<(int Host, int Container)> Ports)
{
    private const int NetworkNamespace = Native.NewNetworkNamespace;

    public static TaskNetwork Host { get; } = new(null, []);

    /// <summary>The process that <see cref="Namespace"/> names. After its end, that path may lead into another task's network.</summary>
    public (int Pid, long? StartTime)? Holder { get; init; }

    /// <summary>Reads <c>PID HOST:CONTAINER...</c>. Only root can enter a namespace, so another agent uses the published ports.</summary>
    public static TaskNetwork Parse(string text)
    {
        var numbers = text.Split([' ', ':', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(word => int.Parse(word, CultureInfo.InvariantCulture)).ToArray();
        if (numbers.Length % 2 == 0) throw new FormatException($"expected 'PID HOST:CONTAINER...' from the containerizer, got '{text}'");
        var pid = Environment.IsPrivilegedProcess ? numbers[0] : 0;
        var isHost = pid == 0 || new FileInfo($"/proc/{pid}/ns/net").LinkTarget == new FileInfo("/proc/self/ns/net").LinkTarget;
        return new(isHost ? null : $"/proc/{pid}/ns/net", [.. numbers[1..].Chunk(2).Select(pair => (pair[0], pair[1]))])
        {
            Holder = isHost ? null : (pid, StartTimeOf(pid)),
        };
    }

    /// <summary>A check may name either side of a published port. Checks written for 0.1.0 name the host's side.</summary>
    public int Translate(int port)
    {
        var pairs = Ports
            .Select(pair => Namespace is null ? (Far: pair.Container, Near: pair.Host) : (Far: pair.Host, Near: pair.Container)).ToList();
        return pairs.Exists(pair => pair.Near == port) ? port : pairs.FirstOrDefault(pair => pair.Far == port, (Far: 0, Near: port)).Near;
    }

    /// <summary>
    /// The network from which to ask the task's own address. That is the host's only if the host is the task's gateway. Linux lets no
    /// machine reach its own macvlan and ipvlan containers, and it need not have a route to an overlay.
    /// </summary>
    public async Task<TaskNetwork> ToReach(IPAddress address)
    {
        if (Namespace is null) return Host;
        var routes = await Inside(() => File.ReadAllText("/proc/thread-self/net/route"));
        return ContainerRouteTable.LeadsThrough(routes, address, MachineNetwork.Addresses()) ? Host : this;
    }

    public async Task<Socket> Connect(EndPoint address, CancellationToken cancel)
    {
        var socket = Namespace is null ? NewSocket() : await Inside(NewSocket);
        try
        {
            await socket.ConnectAsync(address, cancel);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static long? StartTimeOf(int pid) => ProcessStatStore.Read(pid)?.StartTime;

    private static Socket NewSocket() => new(SocketType.Stream, ProtocolType.Tcp);

    // A socket stays in the namespace in which it was made. The thread returns before it wakes anyone, since new threads would inherit.
    private Task<T> Inside<T>(Func<T> open) => Task.Factory.StartNew(
        () =>
        {
            using var own = File.OpenHandle("/proc/self/ns/net");
            using var theirs = File.OpenHandle(Namespace!);
            if (Holder is var (pid, started) && StartTimeOf(pid) != started) throw new IOException("the task's process has ended");

            Descriptors.Checked(Native.setns((int)theirs.DangerousGetHandle(), NetworkNamespace), "cannot enter the task's network");
            try
            {
                return open();
            }
            finally
            {
                _ = Native.setns((int)own.DangerousGetHandle(), NetworkNamespace);
            }
        },
        CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);
}
