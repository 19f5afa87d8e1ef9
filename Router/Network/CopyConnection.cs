using System.Collections.Concurrent;
using System.Net.Sockets;
using MesosOrleans.Router.Table;

namespace MesosOrleans.Router.Network;

/// <summary>A connection to a copy. One timer ends those whose machine is silent, or that have been idle for too long.</summary>
internal sealed class CopyConnection : IDisposable
{
    /// <summary>A request that waits for a dead machine can still go to another copy.</summary>
    private static readonly TimeSpan RequestPatience = TimeSpan.FromSeconds(4);

    /// <summary>A session cannot move to another copy, so it outlasts a short outage of the network.</summary>
    private static readonly TimeSpan SessionPatience = TimeSpan.FromSeconds(25);

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(500);
    private static readonly ConcurrentDictionary<CopyConnection, bool> All = [];
    private static readonly Lazy<Timer> Sweeper = new(() => new(_ => Sweep(), null, SweepInterval, SweepInterval));

    private readonly Backend _backend;
    private readonly Lock _gate = new();
    private Action? _failureCallback;
    private volatile bool _isSession;
    private long _deadline = long.MaxValue;

    private CopyConnection(Socket socket, Backend backend)
    {
        Socket = socket;
        _backend = backend;
        All[this] = true;
        _ = Sweeper.Value;
    }

    public Socket Socket { get; }

    /// <summary>Why the router itself has ended the connection, or null.</summary>
    public Failure? Failure { get; private set; }

    /// <exception cref="FailureException">No connection could be made.</exception>
    public static async Task<CopyConnection> Open(Backend backend)
    {
        Socket? socket = null;
        try
        {
            socket = await Sockets.Connect(backend.Address.Host, backend.Address.Port);
            Sockets.KeepAlive(socket, idleSeconds: 2, intervalSeconds: 1, count: 60);
            backend.RecordSuccess();
            return new(socket, backend);
        }
        catch (SocketException e)
        {
            socket?.Dispose();
            backend.RecordFailure(Environment.TickCount64);
            var isRefused = e.SocketErrorCode == SocketError.ConnectionRefused;
            throw new FailureException(isRefused ? Table.Failure.Refused : Table.Failure.Unreachable, e) { IsUnsent = true };
        }
    }

    /// <summary>For a TCP connection or an upgraded one, of which there may be many idle ones.</summary>
    public void BecomeSession()
    {
        _isSession = true;
        Sockets.KeepAlive(Socket, idleSeconds: 10, intervalSeconds: 3, count: 20);
    }

    /// <summary>Ends the connection after this time, unless the call is repeated.</summary>
    public void EndAfter(TimeSpan time) => Volatile.Write(ref _deadline, Environment.TickCount64 + (long)time.TotalMilliseconds);

    /// <summary>Sets what is called when the router itself ends the connection. The former callback cannot run after this.</summary>
    public void SetFailureCallback(Action? callback)
    {
        lock (_gate) _failureCallback = callback;
    }

    /// <summary>Sends a reset, which tells the copy that the exchange is incomplete.</summary>
    public void Abort()
    {
        if (All.TryRemove(this, out _)) Socket.Close(0);
    }

    public void Dispose()
    {
        if (All.TryRemove(this, out _)) Socket.Dispose();
    }

    private static void Sweep()
    {
        var now = Environment.TickCount64;
        foreach (var (connection, _) in All) connection.Check(now);
    }

    private void Check(long now)
    {
        if (now > Volatile.Read(ref _deadline))
        {
            Failure = Table.Failure.Timeout;
            Dispose();
            RunFailureCallback();
        }
        else if (TcpInfo.Of(Socket).Silence > (_isSession ? SessionPatience : RequestPatience))
        {
            Failure = Table.Failure.MachineSilent;
            _backend.RecordFailure(now);
            Abort();
            RunFailureCallback();
        }
    }

    private void RunFailureCallback()
    {
        lock (_gate) _failureCallback?.Invoke();
    }
}
