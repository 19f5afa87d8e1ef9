using System.Net.Sockets;
using System.Text;

namespace MesosOrleans.Router.Network;

/// <summary>Tells a load balancer whether this machine wants traffic. It answers any request, and needs no web server.</summary>
internal static class HealthResponder
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <param name="client">The balancer's connection.</param>
    /// <param name="unready">Why the machine wants no traffic, or null.</param>
    public static async Task Serve(Socket client, string? unready)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        var request = new byte[4096];
        if (await client.ReceiveAsync(request, timeout.Token) == 0) return;

        var status = unready is null ? "200 OK" : "503 Service Unavailable";
        var body = (unready ?? "ready") + "\n";
        var head = $"HTTP/1.1 {status}\r\nContent-Type: text/plain\r\nContent-Length: {body.Length}\r\nConnection: close\r\n\r\n";
        await Sockets.SendAll(client, Encoding.ASCII.GetBytes(request.AsSpan().StartsWith("HEAD "u8) ? head : head + body));
        client.Shutdown(SocketShutdown.Send);

        // Closing with unread input would send a reset, which may overtake the answer.
        while (await client.ReceiveAsync(request, timeout.Token) > 0)
        {
        }
    }
}
