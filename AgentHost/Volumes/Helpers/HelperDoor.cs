using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Threading.Channels;
using MesosOrleans.Exec;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes.Helpers;

/// <summary>
/// The loopback port at which one helper task gets its connections. The task sends a secret, because every user of the machine can
/// reach the port, and then reads one line: "ok", or why there is no other side.
/// </summary>
internal sealed class HelperDoor : IDisposable
{
    /// <summary>The task sends its secret at once, so a flood of silent connections only pushes out other silent ones.</summary>
    private const int MaxUnproven = 256;

    /// <summary>A client that has gone silent must not keep a copy stopped.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(10);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Channel<Socket> _proven = Channel.CreateUnbounded<Socket>();
    private readonly TimeProvider _time;

    public HelperDoor(TimeProvider time)
    {
        _time = time;
        _listener.Start();
        _ = Listen();
    }

    public string Secret { get; } = VolumeHelper.NewToken();

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public static async Task Answer(Socket task, string line) =>
        await task.SendAsync(Encoding.UTF8.GetBytes(line.ReplaceLineEndings(" ") + "\n"));

    /// <summary>Returns the task's next connection, or null once the task has ended.</summary>
    public async Task<Socket?> Accept(CancellationToken cancel)
    {
        try
        {
            return await _proven.Reader.ReadAsync(cancel);
        }
        catch (Exception e) when (e is ChannelClosedException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>The relay outlasts the task, whose last bytes may still be on their way when it has ended.</summary>
    public async Task Relay(Socket task, Stream tunnel, CancellationToken cancel)
    {
        using var idle = new CancellationTokenSource(IdleTimeout, _time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(idle.Token, cancel);
        task.NoDelay = true;
        await Answer(task, "ok");
        await PortTunnel.Run(task, tunnel, stop.Token, moved: _ => idle.CancelAfter(IdleTimeout));
    }

    public void Dispose() => _listener.Dispose();

    private async Task Listen()
    {
        List<(Socket Socket, Task Check)> unproven = [];
        try
        {
            while (true)
            {
                var socket = await _listener.AcceptSocketAsync();
                unproven.RemoveAll(one => one.Check.IsCompleted);
                unproven.Add((socket, Check(socket)));
                if (unproven.Count <= MaxUnproven) continue;

                unproven[0].Socket.Dispose();
                unproven.RemoveAt(0);
            }
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException)
        {
            // The task has ended.
            _proven.Writer.Complete();
            unproven.FindAll(one => !one.Check.IsCompleted).ForEach(one => one.Socket.Dispose());
            while (_proven.Reader.TryRead(out var unused)) unused.Dispose();
        }
    }

    private async Task Check(Socket socket)
    {
        if (!await ShowsSecret(socket) || !_proven.Writer.TryWrite(socket)) socket.Dispose();
    }

    private async Task<bool> ShowsSecret(Socket socket)
    {
        var expected = Encoding.ASCII.GetBytes(Secret + "\n");
        var shown = new byte[expected.Length];
        try
        {
            await using var stream = new NetworkStream(socket, ownsSocket: false);
            await stream.ReadExactlyAsync(shown);
            return CryptographicOperations.FixedTimeEquals(shown, expected);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return false;
        }
    }
}
