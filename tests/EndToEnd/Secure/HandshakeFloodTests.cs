using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MesosOrleans.Connection;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

public sealed class HandshakeFloodTests : IDisposable
{
    private const int Count = 1000;

    private readonly TemporaryFolder _folder = new();
    private readonly List<Socket> _flood = [];

    public void Dispose()
    {
        _flood.ForEach(socket => socket.Dispose());
        _folder.Dispose();
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Handshakes_that_come_at_once_are_all_answered_and_do_not_hold_up_other_work(bool atGateway)
    {
        var (certs, http, gateway) = ($"{_folder.Path}/certs", FreePorts.Next(), FreePorts.Next());
        await Shell.Run($"{Repository.Root}/deploy/certificates.sh", certs, "silo", "node", "127.0.0.1");
        await using var silo = TestProgram.Start(
            "Silo", $"--port={http}", $"--gateway_port={gateway}", $"--work_dir={_folder.Path}/silo",
            $"--tls_ca={certs}/ca.crt", $"--tls_cert={certs}/node.crt", $"--tls_key={certs}/node.key");
        await silo.Line("silo ready: ");
        using var tls = TlsIdentity.Load(null, null, $"{certs}/ca.crt");
        using var client = new HttpClient(tls.Handler());
        var hello = ClientHello();
        AssertHealthy();

        while (_flood.Count < Count)
        {
            _flood.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
            _flood[^1].Connect(IPAddress.Loopback, atGateway ? gateway : http);
        }

        // The silo finds all greetings waiting when it goes on, and the request behind them.
        AssertHealthy();
        silo.Signal("STOP");
        _flood.ForEach(socket => socket.Send(hello));
        silo.Signal("CONT");
        AssertHealthy();

        Assert.InRange(_flood.Count(socket => socket.Available > 0), 0, Count * 3 / 4);
        await Eventually.Holds("all are answered", () => _flood.All(socket => socket.Poll(0, SelectMode.SelectRead)));
        Assert.All(_flood, socket => Assert.NotEqual(0, socket.Available));

        void AssertHealthy()
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"https://127.0.0.1:{http}/master/health");
            using var answer = client.Send(request);
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        }
    }

    /// <summary>Sending one recorded greeting costs this process nothing, and the silo as much as a real one.</summary>
    private static byte[] ClientHello()
    {
        using var written = new MemoryStream();
        using var stream = new SslStream(written, leaveInnerStreamOpen: true);
        Assert.Throws<IOException>(() => stream.AuthenticateAsClient("localhost"));
        return written.ToArray();
    }
}
