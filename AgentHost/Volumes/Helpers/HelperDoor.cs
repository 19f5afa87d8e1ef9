using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using MesosOrleans.Exec;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes.Helpers;

/// <summary>
/// The loopback port at which one helper task gets its connections. The task sends a secret, because every user of the machine can
/// reach the port, and then reads one line: "ok", or why there is no other side.
/// </summary>
internal sealed class HelperDoor : IDisposable
{
    private static readonly TimeSpan SecretTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A client that has gone silent must not keep a copy stopped.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(10);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TimeProvider _time;

    public HelperDoor(TimeProvider time)
    {
        _time = time;
        _listener.Start();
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
            while (true)
            {
                var socket = await _listener.AcceptSocketAsync(cancel);
                if (await ShowsSecret(socket)) return socket;

                socket.Dispose();
            }
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException or OperationCanceledException)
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

    private async Task<bool> ShowsSecret(Socket socket)
    {
        var expected = Encoding.ASCII.GetBytes(Secret + "\n");
        var shown = new byte[expected.Length];
        using var timeout = new CancellationTokenSource(SecretTimeout, _time);
        try
        {
            await using var stream = new NetworkStream(socket, ownsSocket: false);
            await stream.ReadExactlyAsync(shown, timeout.Token);
            return CryptographicOperations.FixedTimeEquals(shown, expected);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return false;
        }
    }
}
