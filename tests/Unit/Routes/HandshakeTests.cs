using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Routing;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

/// <summary>What OpenSSL's client gets in a TLS handshake.</summary>
public sealed class HandshakeTests(SharedRouter router) : IClassFixture<SharedRouter>
{
    [Fact]
    public async Task The_router_sends_a_chain_as_it_is_stored_also_when_only_the_chain_has_changed()
    {
        using var copy = RawServer.Echo();
        var (root, pem) = TestCertificates.Chain("a.test", intermediates: 2, keyFirst: true);
        var route = SharedRouter.Route(RouteProtocol.Http);
        string[] secrets = [pem, pem + ForeignIssuer() + root.ExportCertificatePem()];

        foreach (var (version, secret) in secrets.Index())
        {
            await router.Publish(route with { Tls = new("s", version, secret) }, copy.Port);

            Assert.Equal(Certificates.Fingerprints(secret), await ChainFrom(route.Port, "a.test"));
        }
    }

    [Theory]
    [InlineData("xn--bcher-kva.test", "xn--bcher-kva.test")]
    [InlineData("xn--strae-oqa.test", "xn--strae-oqa.test")]
    [InlineData("*.xn--bcher-kva.test", "xn--e1afmkfd.xn--bcher-kva.test")]
    public async Task An_international_name_gets_the_certificate_of_its_route(string host, string serverName)
    {
        using var copy = RawServer.Echo();
        var (_, pem) = TestCertificates.Chain("a.test", intermediates: 0, keyFirst: false);

        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Http) with { Host = host, Tls = new("s", 1, pem) }, copy.Port);

        Assert.Equal(Certificates.Fingerprints(pem), await ChainFrom(port, serverName));
    }

    [Fact]
    public async Task A_silo_or_an_agent_sends_the_chain_in_its_certificates_file()
    {
        using var folder = new TemporaryFolder();
        var (root, pem) = TestCertificates.Chain("a.test", intermediates: 1, keyFirst: true);
        var stored = pem + ForeignIssuer();
        using var identity = TlsIdentity.Load(folder.File("own.pem", stored), null, folder.File("ca.pem", root.ExportCertificatePem()));
        using var server = new RawServer(async plain =>
        {
            await using var secure = new System.Net.Security.SslStream(plain);
            await secure.AuthenticateAsServerAsync(TlsSettings.Server(identity.Files.Current.Context));
        });

        Assert.Equal(Certificates.Fingerprints(stored), await ChainFrom(server.Port, "a.test"));
    }

    /// <summary>Like a cross-signed root, it is on no path that this machine would build.</summary>
    private static string ForeignIssuer() => TestCertificates.Chain("b.test", 0, keyFirst: false).Root.ExportCertificatePem() + "\n";

    private static async Task<string[]> ChainFrom(int port, string serverName)
    {
        await using var client = TestProgram.StartCommand(
            ["sh", "-c", $"openssl s_client -showcerts -connect 127.0.0.1:{port} -servername {serverName} < /dev/null"]);
        await client.Exit();
        return Certificates.Fingerprints(client.Printed);
    }
}
