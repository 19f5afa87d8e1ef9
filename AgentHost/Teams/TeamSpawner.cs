using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Hosting;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Gives orders to one team's spawner, and starts one if none listens. <see cref="SpawnHeader"/> has the protocol.</summary>
/// <param name="folder">Only root can enter it.</param>
/// <param name="name">Of the socket there.</param>
/// <param name="spawner">The command line that starts one.</param>
internal sealed class TeamSpawner(string folder, string name, string[] spawner) : IDisposable
{
    private const int Attempts = 3, Backlog = 4096, BrokenPipe = 32, ConnectionReset = 104;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _disposed = new();

    /// <summary>Returns 0, or the error number if the program was not started.</summary>
    /// <param name="route">Names the container.</param>
    /// <param name="command">The program, followed by all its arguments.</param>
    /// <param name="environment">Each has the form NAME=VALUE.</param>
    /// <param name="options">Only its descriptors, directory and blocked signals count.</param>
    /// <param name="process">What was started.</param>
    /// <exception cref="LaunchFailedException">No spawner answers.</exception>
    /// <exception cref="IOException">The process joins a container that the spawner does not have.</exception>
    public int Start(
        SpawnRoute route, string[] command, IReadOnlyList<string> environment, scoped SpawnOptions options, out SpawnedProcess process)
    {
        var order = Encode(route, command, environment, options);
        using var nothing = Containerizers.External.ExternalNative.OpenNull();
        using var mounts = new SafeFileHandle(Native.Open("/proc/self/ns/mnt", 0), ownsHandle: true);
        int[] descriptors = [.. options.Descriptors, (int)mounts.DangerousGetHandle()];
        descriptors.AsSpan().Replace(SpawnOptions.NullDevice, (int)nothing.DangerousGetHandle());

        var (connection, answer) = Ask(order, descriptors);
        process = answer > 0 ? new(answer, AwaitStatus(connection)) : default;
        if (answer > 0) return 0;

        Native.close(connection);
        return answer == SpawnHeader.UnknownContainer
            ? throw new IOException("the task has ended, or its team's spawner on the agent was killed: restart the task")
            : -answer;
    }

    /// <summary>The spawner ends with its last descendant from now on.</summary>
    public void Dispose()
    {
        _disposed.Cancel();
        _disposed.Dispose();
    }

    private static byte[] Encode(SpawnRoute route, string[] command, IReadOnlyList<string> environment, scoped SpawnOptions options)
    {
        string[] words = [route.Container?.Value ?? "", options.Directory ?? "/", .. command, .. environment];
        var bytes = Encoding.UTF8.GetBytes(string.Join('\0', words.Select(NativeStrings.Checked)) + '\0');
        var header = new SpawnHeader
        {
            WordBytes = bytes.Length,
            Arguments = command.Length - 1,
            Variables = environment.Count,
            Joins = route.Joins ? 1 : 0,
        };
        foreach (var signal in options.BlockedSignals) header.BlockedSignals |= 1L << signal;
        return [0, .. MemoryMarshal.AsBytes([header]), .. bytes];
    }

    private static Socket Wrap(int descriptor) => new(new SafeSocketHandle(descriptor, ownsHandle: true));

    private static async Task<int?> AwaitStatus(int connection)
    {
        using var socket = Wrap(connection);
        var status = new byte[sizeof(int)];
        try
        {
            return await socket.ReceiveAsync(status) == status.Length ? BitConverter.ToInt32(status) : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private (int Connection, int Answer) Ask(byte[] order, int[] descriptors)
    {
        var answer = new byte[sizeof(int)];
        for (var attempt = 1; ; attempt++)
        {
            var connection = Connect();
            if (UnixSocket.Send(connection, order, descriptors) && UnixSocket.Receive(connection, answer))
                return (connection, BitConverter.ToInt32(answer));

            // Only these errors say that the order was not read, as when an idle spawner has just ended.
            var errno = Native.Errno;
            Native.close(connection);
            if (attempt == Attempts || errno is not (BrokenPipe or ConnectionReset))
                throw new LaunchFailedException("the spawner of the task's team does not answer", errno == 0 ? BrokenPipe : errno);
        }
    }

    private int Connect()
    {
        const int Missing = 2, Refused = 111;
        lock (_gate)
        {
            var connection = UnixSocket.Connect(folder, name);
            if (connection < 0 && Native.Errno is Missing or Refused) connection = StartSpawner();
            return connection >= 0 ? connection : throw new LaunchFailedException("cannot reach the team's spawner", Native.Errno);
        }
    }

    /// <summary>Returns a connection to it, or -1.</summary>
    private int StartSpawner()
    {
        PrivateDirectory.Create(folder);
        File.Delete(Path.Combine(folder, name));
        var listener = UnixSocket.Listen(folder, name, Backlog);
        if (listener < 0) return -1;

        using var listening = new SafeSocketHandle(listener, ownsHandle: true);
        var (ours, theirs) = LauncherNative.SocketPair();
        var options = new SpawnOptions
        {
            Descriptors = [theirs, SpawnOptions.NullDevice, SpawnOptions.NullDevice, listener],
            Directory = "/",
            BlockedSignals = [Native.SigChld],
        };
        var variables = ChildEnvironment.Tool.ReadEntries();
        var errno = ProcessSpawner.Start(spawner[0], spawner, variables, options, out var pid);
        Native.close(theirs);
        if (errno != 0)
        {
            Native.close(ours);
            throw new LaunchFailedException($"cannot start {spawner[0]}", errno);
        }

        _ = Reap(pid, ours, _disposed.Token);
        return UnixSocket.Connect(folder, name);
    }

    private static async Task Reap(int pid, int line, CancellationToken disposed)
    {
        using var socket = Wrap(line);
        Task ended = socket.ReceiveAsync(new byte[1], disposed).AsTask();
        await ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (ended.IsCompletedSuccessfully) ProcessSpawner.WaitFor(pid);
    }
}
