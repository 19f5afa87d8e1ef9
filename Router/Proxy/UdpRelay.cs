using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using MesosOrleans.Linux;
using MesosOrleans.Router.Network;
using MesosOrleans.Router.Table;

namespace MesosOrleans.Router.Proxy;

/// <summary>Serves one UDP port. Each client's address and port has a session, which keeps one copy and one source port.</summary>
internal sealed class UdpRelay : IDisposable
{
    private const int MaxDatagram = 64 << 10, ReceiveBufferBytes = 1 << 20, DatagramsPerTurn = 64;

    /// <summary>A session of one question, as for DNS, soon makes room. The limits are those of Linux's connection tracking.</summary>
    private const long ShortIdleMilliseconds = 30_000, LongIdleMilliseconds = 120_000;

    /// <summary>A session that has been quiet for this long gives way when the service has all that it may have.</summary>
    private const long QuietMilliseconds = 1000;

    private const int EvictedShare = 16, EvictionPauseMilliseconds = 20;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<Flow, Session> _sessions = [];
    private readonly RouterContext _context;
    private readonly IPEndPoint _address;
    private readonly Socket _socket;
    private readonly Timer _sweeper;
    private long _nextEviction;

    public UdpRelay(IPEndPoint address, RouterContext context)
    {
        _context = context;
        _address = address;
        _socket = Sockets.Bind(address, SocketType.Dgram);
        _socket.ReceiveBufferSize = ReceiveBufferBytes;
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
            _socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.PacketInformation, true);
        if (address.AddressFamily == AddressFamily.InterNetwork || _socket.DualMode)
            _socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.PacketInformation, true);
        _sweeper = new(_ => Sweep(), null, SweepInterval, SweepInterval);
        _ = Task.Run(Receive);
    }

    public void Dispose()
    {
        _sweeper.Dispose();
        _socket.Dispose();
        foreach (var session in _sessions.Values) End(session);
    }

    private async Task Receive()
    {
        var buffer = new byte[MaxDatagram];
        for (var count = 1; !_socket.SafeHandle.IsClosed; count++)
        {
            try
            {
                var received = await _socket.ReceiveMessageFromAsync(buffer, SocketFlags.None, _address);
                var flow = new Flow((IPEndPoint)received.RemoteEndPoint, received.PacketInformation.Address);
                if (SessionOf(flow) is { } session) await Forward(session, buffer.AsMemory(0, received.ReceivedBytes));
                if (count % DatagramsPerTurn == 0) await Task.Yield();
            }
            catch (Exception e) when (Sockets.IsBroken(e))
            {
                // The socket was closed, or one datagram was lost.
            }
        }
    }

    private async ValueTask Forward(Session session, ReadOnlyMemory<byte> datagram)
    {
        session.Touch(fromClient: true);
        try
        {
            await session.Socket.SendAsync(datagram);
        }
        catch (SocketException e) when (e.SocketErrorCode != SocketError.MessageSize)
        {
            Fail(session, e);
        }
    }

    private Session? SessionOf(Flow flow)
    {
        if (_sessions.TryGetValue(flow, out var known))
        {
            if (!known.Backend.IsWithdrawn && !_context.Machines.IsDead(known.Backend.Address.AgentIp)) return known;

            End(known);
        }

        if (_context.Table.FindUdp(_address.Port) is not { } route) return null;
        if (!route.Upstream.Counters.HasRoomForUdp(_context.MaxConnections)) EvictQuietSessions();
        if (!route.Upstream.Counters.TryEnterUdp(_context.MaxConnections))
        {
            route.Upstream.Report(Failure.Overloaded);
            return null;
        }

        var session = Open(flow, route);
        route.Upstream.Counters.Record(TimeSpan.Zero, isError: session is null);
        if (session is not null) route.Upstream.Counters.Streak.End();
        if (session is null)
        {
            route.Upstream.Counters.LeaveUdp();
            return null;
        }

        _sessions[flow] = session;
        _ = Answer(session);
        return session;
    }

    /// <summary>Ends a part of the sessions that are quiet. Those of one or two questions go first, and then the longest quiet.</summary>
    private void EvictQuietSessions()
    {
        // A flood must not cause a search for each of its datagrams.
        var now = Environment.TickCount64;
        if (now < _nextEviction) return;

        var quiet = _sessions.Values.Where(session => now - session.ActiveAt >= QuietMilliseconds).ToList();
        var count = Math.Max(1, _context.MaxConnections / EvictedShare);
        if (quiet.Count < count) _nextEviction = now + EvictionPauseMilliseconds;

        var inOrder = quiet.OrderBy(session => session.IsConversation).ThenBy(session => session.ActiveAt);
        foreach (var session in inOrder.Take(count)) End(session);
    }

    private Session? Open(Flow flow, Route route)
    {
        var affinity = route.Published.IsSticky ? new Affinity(Sockets.Unmapped(flow.Client.Address)) : null;
        List<Backend> tried = [];
        while (route.Balancer.Pick(Environment.TickCount64, tried, affinity) is { Backend: var backend })
        {
            tried.Add(backend);
            if (_context.Machines.IsDead(backend.Address.AgentIp)) continue;
            if (Connect(backend.Address) is { } socket) return new(flow, route, backend, socket);
        }

        route.Upstream.Report(tried.Count == 0 ? route.Balancer.WhenEmpty : Failure.Unreachable, tried.LastOrDefault());
        return null;
    }

    private static Socket? Connect(CopyAddress address)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(address.Host, address.Port);
            return socket;
        }
        catch (SocketException)
        {
            socket?.Dispose();
            return null;
        }
    }

    private async Task Answer(Session session)
    {
        var first = new byte[1];
        try
        {
            for (var count = 1; ; count++)
            {
                // The peek waits for a datagram, so an idle session holds no buffer.
                await session.Socket.ReceiveAsync(first, SocketFlags.Peek);
                using var buffer = MemoryPool<byte>.Shared.Rent(MaxDatagram);
                var length = await session.Socket.ReceiveAsync(buffer.Memory);
                session.Touch(fromClient: false);
                session.Backend.RecordSuccess();
                DatagramSender.Send(_socket, buffer.Memory.Span[..length], session.Flow.Local, session.Flow.Client);
                if (count % DatagramsPerTurn == 0) await Task.Yield();
            }
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            Fail(session, e);
        }
    }

    /// <summary>The copy's machine has reported a closed port, so the client's next datagram goes to another copy.</summary>
    private void Fail(Session session, Exception reason)
    {
        if (!End(session, Failure.Refused)) return;

        session.Backend.RecordFailure(Environment.TickCount64);
        session.Route.Upstream.Report(Failure.Refused, session.Backend, reason);
    }

    private bool End(Session session, Failure? failure = null)
    {
        if (!_sessions.TryRemove(new(session.Flow, session))) return false;

        session.Socket.Dispose();
        var upstream = session.Route.Upstream;
        upstream.Counters.LeaveUdp();
        if (!session.Route.Published.LogsAccess) return true;

        var client = Sockets.Unmapped(session.Flow.Client.Address);
        _context.AccessLog.Add(upstream.Service, new(client, $"UDP {_address.Port}", 0, session.Length, session.Backend, failure));
        return true;
    }

    private void Sweep()
    {
        foreach (var (_, session) in _sessions.Where(one => one.Value.IsIdle)) End(session);
    }

    /// <param name="Client">Who sends.</param>
    /// <param name="Local">The address of this machine to which it sends.</param>
    private sealed record Flow(IPEndPoint Client, IPAddress Local);

    private sealed class Session(Flow flow, Route route, Backend backend, Socket socket)
    {
        private readonly long _beganAt = Environment.TickCount64;
        private long _activeAt = Environment.TickCount64;
        private long _datagrams;

        public Flow Flow => flow;

        public Route Route => route;

        public Backend Backend => backend;

        public Socket Socket => socket;

        public long ActiveAt => _activeAt;

        /// <summary>A resolver asks for A and AAAA from one port.</summary>
        public bool IsConversation => _datagrams > 2;

        public TimeSpan Length => TimeSpan.FromMilliseconds(_activeAt - _beganAt);

        public bool IsIdle => Environment.TickCount64 - _activeAt > (_datagrams > 1 ? LongIdleMilliseconds : ShortIdleMilliseconds);

        public void Touch(bool fromClient)
        {
            _activeAt = Environment.TickCount64;
            if (fromClient) _datagrams++;
        }
    }
}
