using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace MesosOrleans.Silo.Gateway;

internal static class FirstBytes
{
    /// <summary>Waits until the peer has sent something, and returns the first byte unread. Null if it closes or stays silent.</summary>
    public static async Task<byte?> Peek(ConnectionContext connection, TimeSpan timeout)
    {
        var input = connection.Transport.Input;
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limit.CancelAfter(timeout);
        try
        {
            var first = (await input.ReadAsync(limit.Token)).Buffer;
            var sent = new SequenceReader<byte>(first).TryPeek(out var value) ? value : (byte?)null;
            input.AdvanceTo(first.Start);
            return sent;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return null;
        }
    }
}
