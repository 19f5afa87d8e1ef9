using MesosOrleans.Connection;
using MesosOrleans.Libprocess;
using Microsoft.AspNetCore.Connections;

namespace MesosOrleans.Silo.Gateway;

/// <summary>
/// Admits new TLS connections at the rate that the silo can serve: one for each pass through the thread pool's queue. Thousands of
/// handshakes in that queue would delay the answers to probes until the silo is voted dead. The newest connection goes first, because the
/// oldest is about to give up, and its handshake would be wasted. An admitted connection holds no slot, so a slow client delays nobody.
/// </summary>
internal sealed class ConnectionAdmission
{
    private readonly LinkedList<TaskCompletionSource<bool>> _waiting = [];
    private readonly Lock _gate = new();
    private bool _isAdmitting;

    /// <summary>Runs an action after the work that is queued now.</summary>
    internal Action<Action> Enqueue { get; init; } =
        static action => ThreadPool.UnsafeQueueUserWorkItem(static run => run(), action, preferLocal: false);

    /// <summary>A connection gets in line when its first bytes are there, because only then does it cause work.</summary>
    /// <param name="connections">Of one port.</param>
    /// <param name="keepsSilent">Whether a connection may stay open without a byte, as a libprocess link does.</param>
    public static void Use(IConnectionBuilder connections, bool keepsSilent)
    {
        var admission = connections.ApplicationServices.GetRequiredService<ConnectionAdmission>();
        connections.Use(next => async connection =>
        {
            // Plain text does not wait, because a libprocess sender may close right after its message, which still counts.
            var first = await FirstBytes.Peek(connection, TlsConnection.Patience);
            var isTls = first == PortSharing.TlsHandshake;
            if (isTls ? await admission.Admit(connection.ConnectionClosed) : first is not null || keepsSilent)
            {
                await next(connection);
            }
        });
    }

    /// <summary>False if the client has closed the connection before its turn.</summary>
    public async Task<bool> Admit(CancellationToken closed)
    {
        LinkedListNode<TaskCompletionSource<bool>> turn;
        lock (_gate)
        {
            turn = _waiting.AddLast(new TaskCompletionSource<bool>());
            if (!_isAdmitting)
            {
                _isAdmitting = true;
                Enqueue(AdmitNewest);
            }
        }

        await using var leaving = closed.Register(() => Leave(turn));
        return await turn.Value.Task;
    }

    private void Leave(LinkedListNode<TaskCompletionSource<bool>> turn)
    {
        lock (_gate)
        {
            if (turn.List is null) return;
            _waiting.Remove(turn);
        }

        turn.Value.SetResult(false);
    }

    private void AdmitNewest()
    {
        TaskCompletionSource<bool>? newest;
        lock (_gate)
        {
            newest = _waiting.Last?.Value;
            if (newest is not null) _waiting.RemoveLast();
            if (_isAdmitting = _waiting.Count > 0) Enqueue(AdmitNewest);
        }

        // The handshake begins on this thread. Another thread takes the next connection, if one is free.
        newest?.SetResult(true);
    }
}
