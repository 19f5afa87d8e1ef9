using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;

namespace MesosOrleans.AgentHost.Joining;

/// <summary>
/// Tells a clone from a machine that has moved. Both have a certificate for another address, but only beside a clone does a running agent
/// there have the same key. A machine ID would not do, because images often keep it.
/// </summary>
internal static class CloneCheck
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns the address at which the original runs, or null.</summary>
    public static async Task<IPEndPoint?> FindOriginal(X509Certificate2 own, string[] currentNames, int port, int formerPort)
    {
        foreach (var name in Certificates.Names(own))
        {
            var isHere = port == formerPort && currentNames.Contains(name, StringComparer.OrdinalIgnoreCase);
            if (isHere || !IPAddress.TryParse(name, out var address)) continue;

            var former = new IPEndPoint(address, formerPort);
            if (await HasKeyOf(own, former)) return former;
        }

        return null;
    }

    /// <summary>The handshake proves the key. The peer gets nothing from this side.</summary>
    private static async Task<bool> HasKeyOf(X509Certificate2 own, IPEndPoint peer)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            using var client = new TcpClient(peer.AddressFamily);
            await client.ConnectAsync(peer, timeout.Token);
            await using var stream = new SslStream(client.GetStream());
            await stream.AuthenticateAsClientAsync(TlsSettings.UnverifiedClient(), timeout.Token);
            return stream.RemoteCertificate?.GetPublicKey().AsSpan().SequenceEqual(own.GetPublicKey()) == true;
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            return false;
        }
    }
}
