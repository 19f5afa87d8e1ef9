using System.Buffers;
using System.Diagnostics;
using System.Net.Sockets;
using MesosOrleans.Router.Network;
using MesosOrleans.Router.Table;

namespace MesosOrleans.Router.Proxy;

/// <summary>Joins a client's connection to a copy.</summary>
internal sealed class TcpRelay(RouterContext context, Upstream upstream, Balancer balancer, PublishedRoute? route = null)
{
    private const int BufferBytes = 32 << 10, ChunksPerTurn = 32;

    /// <summary>A peer that resets its connection has often said why just before, and that must arrive first.</summary>
    private static readonly TimeSpan LastWordsTimeout = TimeSpan.FromSeconds(5), DeliveryPollInterval = TimeSpan.FromMilliseconds(10);

    private Backend? _backend;
    private Failure? _failure;

    private enum PumpEnd
    {
        Closed,
        ReadFailed,
        WriteFailed,
    }

    public async Task Run(Socket client, ClientConnection who)
    {
        var began = Stopwatch.GetTimestamp();
        if (upstream.Counters.TryEnter(context.MaxConnections)) await Serve(client, who, began);
        else Fail(Failure.Overloaded);

        if (route is not { LogsAccess: true }) return;

        var elapsed = Stopwatch.GetElapsedTime(began);
        context.AccessLog.Add(upstream.Service, new(who.Source.Address, $"TCP {route.Port}", 0, elapsed, _backend, _failure));
    }

    private static async Task Join(Socket client, Socket copy)
    {
        var up = Pump(client, copy);
        var down = Pump(copy, client);
        var first = await Task.WhenAny(up, down);
        var second = first == up ? down : up;
        if (await first == PumpEnd.Closed && await second == PumpEnd.Closed) return;

        using var timeout = new CancellationTokenSource(LastWordsTimeout);
        if (await first == PumpEnd.WriteFailed) await Task.WhenAny(second, Task.Delay(Timeout.Infinite, timeout.Token));
        while (!timeout.IsCancellationRequested && (TcpInfo.Of(client).HasUndelivered || TcpInfo.Of(copy).HasUndelivered))
            await Task.Delay(DeliveryPollInterval, CancellationToken.None);

        // A reset tells the other side that the stream is incomplete.
        client.Close(0);
        copy.Close(0);
    }

    private static async Task<PumpEnd> Pump(Socket from, Socket to)
    {
        var failure = PumpEnd.ReadFailed;
        try
        {
            for (var chunks = 1; ; chunks++)
            {
                // The empty read waits for data, so an idle connection holds no buffer.
                failure = PumpEnd.ReadFailed;
                await from.ReceiveAsync(Memory<byte>.Empty);
                using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
                var count = await from.ReceiveAsync(buffer.Memory);

                failure = PumpEnd.WriteFailed;
                if (count == 0) break;
                await Sockets.SendAll(to, buffer.Memory[..count]);

                // A busy connection must let the others of its polling thread have their turn.
                if (chunks % ChunksPerTurn == 0) await Task.Yield();
            }

            to.Shutdown(SocketShutdown.Send);
            return PumpEnd.Closed;
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            return failure;
        }
    }

    private async Task Serve(Socket client, ClientConnection who, long began)
    {
        try
        {
            using var copy = await Connect(who);
            upstream.Counters.Record(Stopwatch.GetElapsedTime(began), isError: copy is null);
            if (copy is not null) upstream.Counters.Streak.End();
            if (copy is null) client.Close(0);
            else await Join(client, copy.Socket);

            if (copy?.Failure is { } failure) Fail(failure);
        }
        finally
        {
            upstream.Counters.Leave();
        }
    }

    private async Task<CopyConnection?> Connect(ClientConnection who)
    {
        var affinity = route is { IsSticky: true } ? new Affinity(who.Source.Address) : null;
        List<Backend> tried = [];
        FailureException? last = null;
        while (balancer.Pick(Environment.TickCount64, tried, affinity) is { } target)
        {
            if (last is not null) upstream.Counters.RecordRetry();
            _backend = target.Backend;
            tried.Add(_backend);
            try
            {
                return await Open(target, who);
            }
            catch (FailureException e)
            {
                last = e;
            }
        }

        Fail(last?.Failure ?? balancer.WhenEmpty, last);
        return null;
    }

    private static async Task<CopyConnection> Open(Target target, ClientConnection who)
    {
        var copy = await CopyConnection.Open(target.Backend);
        try
        {
            copy.BecomeSession();
            var address = target.Backend.Address;
            if (address.TunnelTo != 0) await Sockets.SendAll(copy.Socket, Tunnel.WriteHeader(address.TaskId, address.TunnelTo));
            if (target.Route.SendsProxyHeader) await Sockets.SendAll(copy.Socket, ProxyProtocol.Write(who));
            return copy;
        }
        catch (SocketException e)
        {
            copy.Dispose();
            throw new FailureException(Failure.Closed, e);
        }
    }

    private void Fail(Failure failure, Exception? reason = null)
    {
        _failure = failure;
        upstream.Report(failure, _backend, reason);
    }
}
