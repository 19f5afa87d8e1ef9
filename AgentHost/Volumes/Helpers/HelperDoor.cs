using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Threading.Channels;
using MesosOrleans.Exec;
using MesosOrleans.Protocol;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.AgentHost.Volumes.Helpers;

/// <summary>
/// The loopback port at which one helper task reaches its agent; see <see cref="HelperProtocol"/>. The task sends a secret, because every
/// user of the machine can reach the port.
/// </summary>
internal sealed class HelperDoor : IDisposable
{
    /// <summary>The task sends its secret at once, so a flood of silent connections only pushes out other silent ones.</summary>
    private const int MaxUnproven = 256;

    private const int MaxWaiting = 16, MaxRequestBytes = 1024;

    /// <summary>A client that has gone silent must not keep a copy stopped.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(10);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Channel<Socket> _streams = Channel.CreateBounded<Socket>(MaxWaiting);
    private readonly Channel<(Socket, string)> _requests = Channel.CreateBounded<(Socket, string)>(MaxWaiting);
    private readonly CancellationTokenSource _closed = new();
    private readonly TimeProvider _time;

    public HelperDoor(TimeProvider time)
    {
        _time = time;
        _listener.Start();
        _ = Listen();
    }

    public string Secret { get; } = VolumeHelper.NewToken();

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public CancellationToken Closed => _closed.Token;

    public static async Task Answer(Socket task, string line) =>
        await task.SendAsync(Encoding.UTF8.GetBytes(line.ReplaceLineEndings(" ") + "\n"));

    /// <summary>Returns the task's next connection for a stream, or null once the task has ended.</summary>
    public async Task<Socket?> Accept(CancellationToken cancel)
    {
        try
        {
            return await _streams.Reader.ReadAsync(cancel);
        }
        catch (Exception e) when (e is ChannelClosedException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Returns the task's next other request, or null once the task has ended.</summary>
    public async Task<(Socket Socket, string Request)?> AcceptRequest() =>
        await _requests.Reader.WaitToReadAsync() && _requests.Reader.TryRead(out var next) ? next : null;

    /// <summary>The relay outlasts the task, whose last bytes may still be on their way when it has ended.</summary>
    public async Task Relay(Socket task, Stream tunnel, CancellationToken cancel)
    {
        using var idle = new CancellationTokenSource(IdleTimeout, _time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(idle.Token, cancel);
        task.NoDelay = true;
        await Answer(task, HelperProtocol.Ok);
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
            _streams.Writer.Complete();
            _requests.Writer.Complete();
            await _closed.CancelAsync();
            unproven.FindAll(one => !one.Check.IsCompleted).ForEach(one => one.Socket.Dispose());
            while (_streams.Reader.TryRead(out var unused)) unused.Dispose();
        }
    }

    private async Task Check(Socket socket)
    {
        var isTaken = await ReadRequest(socket) switch
        {
            null => false,
            HelperProtocol.Stream => _streams.Writer.TryWrite(socket),
            var request => _requests.Writer.TryWrite((socket, request)),
        };
        if (!isTaken) socket.Dispose();
    }

    /// <summary>
    /// Returns null without the secret. The task sends nothing more until it has an answer, so nothing is read too early.
    /// </summary>
    private async Task<string?> ReadRequest(Socket socket)
    {
        var expected = Encoding.ASCII.GetBytes(Secret + "\n");
        var shown = new byte[expected.Length];
        try
        {
            await using var stream = new NetworkStream(socket, ownsSocket: false);
            await stream.ReadExactlyAsync(shown);
            if (!CryptographicOperations.FixedTimeEquals(shown, expected)) return null;

            var line = new byte[MaxRequestBytes];
            for (var length = 0; length < line.Length;)
            {
                length += await stream.ReadAtLeastAsync(line.AsMemory(length), 1);
                if (line[length - 1] == '\n') return Encoding.UTF8.GetString(line, 0, length - 1);
            }

            return null;
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return null;
        }
    }
}
