using System.Buffers;
using System.Diagnostics;
using System.Net.Sockets;
using MesosOrleans.Router.Table;

namespace MesosOrleans.Router.Proxy;

/// <summary>Joins a client's connection to a copy.</summary>
internal static class TcpRelay
{
    private const int BufferBytes = 32 << 10;

    public static async Task Run(Socket client, Upstream upstream, string portName, int limit)
    {
        if (!upstream.Counters.TryEnter(limit)) return;
        try
        {
            var began = Stopwatch.GetTimestamp();
            using var copy = await Connect(upstream, portName);
            upstream.Counters.Record(Stopwatch.GetElapsedTime(began), isError: copy is null);
            if (copy is null) client.Close(0);
            else await Task.WhenAll(Pump(client, copy), Pump(copy, client));
        }
        finally
        {
            upstream.Counters.Leave();
        }
    }

    private static async Task<Socket?> Connect(Upstream upstream, string portName)
    {
        for (List<Backend> tried = []; upstream.Pick(portName, Environment.TickCount64, tried) is { } backend; tried.Add(backend))
        {
            if (tried.Count > 0) upstream.Counters.RecordRetry();
            try
            {
                var socket = await Sockets.Connect(backend.Host, backend.Port);
                backend.RecordSuccess();
                return socket;
            }
            catch (SocketException)
            {
                backend.RecordFailure(Environment.TickCount64);
            }
        }

        return null;
    }

    private static async Task Pump(Socket from, Socket to)
    {
        try
        {
            // A busy connection must let the others of its polling thread have their turn.
            for (var chunks = 1; await CopyChunk(from, to); chunks++)
            {
                if (chunks % 32 == 0) await Task.Yield();
            }

            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            // A reset tells the other side that the stream is incomplete.
            from.Close(0);
            to.Close(0);
        }
    }

    /// <summary>The empty read waits for data, so an idle connection holds no buffer.</summary>
    private static async ValueTask<bool> CopyChunk(Socket from, Socket to)
    {
        await from.ReceiveAsync(Memory<byte>.Empty);
        using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
        var count = await from.ReceiveAsync(buffer.Memory);
        for (var sent = 0; sent < count;) sent += await to.SendAsync(buffer.Memory[sent..count]);
        return count > 0;
    }
}
