using Microsoft.AspNetCore.Connections;

namespace MesosOrleans.Silo.Gateway;

/// <summary>
/// Hands new gateway connections to Orleans in batches. Orleans rebuilds its table of all clients at the first message to any client after
/// a connection has opened, so connections that open one by one cost time that grows with the square of the agents.
/// </summary>
internal sealed class JoinBatches(TimeProvider time)
{
    /// <summary>With fewer open connections a rebuild costs less than a handshake, and nothing waits.</summary>
    public const int MinConnections = 500;

    /// <summary>A rebuild takes about 0.7 µs for each client, so rebuilds take a few percent of the time.</summary>
    public static readonly TimeSpan DelayPerConnection = TimeSpan.FromMicroseconds(20), MaxDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task _batch = Task.CompletedTask;
    private int _open;

    public static void Use(IConnectionBuilder connections)
    {
        var batches = new JoinBatches(TimeProvider.System);
        connections.Use(next => connection => batches.Serve(() => next(connection)));
    }

    public async Task Serve(Func<Task> connection)
    {
        try
        {
            await NextBatch(Interlocked.Increment(ref _open));
            await connection();
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    private Task NextBatch(int open)
    {
        lock (_gate)
        {
            if (open > MinConnections && _batch.IsCompleted)
            {
                _batch = Task.Delay(TimeSpan.FromTicks(Math.Min(open * DelayPerConnection.Ticks, MaxDelay.Ticks)), time);
            }

            return _batch;
        }
    }
}
