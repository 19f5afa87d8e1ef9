using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace MesosOrleans.Silo.Gateway;

internal static class FirstBytes
{
    /// <summary>Waits until the peer has sent something, and leaves that unread. False if it closes or stays silent.</summary>
    public static async Task<bool> Arrive(ConnectionContext connection, TimeSpan timeout)
    {
        var input = connection.Transport.Input;
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limit.CancelAfter(timeout);
        try
        {
            var first = (await input.ReadAsync(limit.Token)).Buffer;
            var hasSent = !first.IsEmpty;
            input.AdvanceTo(first.Start);
            return hasSent;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return false;
        }
    }
}
