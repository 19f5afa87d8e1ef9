using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Routing;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes.Transparency;

/// <summary>The same seeded exchanges go directly and through the router. Both ends must see the same.</summary>
public sealed class TransparencyTests(SharedRouter router) : IClassFixture<SharedRouter>
{
    private const int Seeds = 120, MoreSeeds = 1500;

    private Play _play = null!;

    [Theory, InlineData(RouteProtocol.Http, false), InlineData(RouteProtocol.Http, true), InlineData(RouteProtocol.Tcp, false)]
    public Task Ends_that_speak_HTTP1_see_no_router(RouteProtocol protocol, bool hasTls) => CompareHttp1(protocol, hasTls, 0, Seeds);

    [Theory, InlineData(RouteProtocol.Http2, false), InlineData(RouteProtocol.Http2, true), InlineData(RouteProtocol.Http, false)]
    public Task A_client_of_HTTP2_sees_no_router_whatever_the_copy_speaks(RouteProtocol protocol, bool hasTls) =>
        CompareHttp2(protocol, hasTls, 0, Seeds);

    [Fact, Trait("Category", "Long")]
    public async Task Further_seeds_find_no_difference()
    {
        await CompareHttp1(RouteProtocol.Http, hasTls: false, Seeds, MoreSeeds);
        await CompareHttp2(RouteProtocol.Http, hasTls: false, Seeds, MoreSeeds);
        await CompareHttp2(RouteProtocol.Http2, hasTls: false, Seeds, MoreSeeds);
    }

    [Theory, InlineData(0, false), InlineData(1, true), InlineData(3, false)]
    public async Task A_client_that_knows_only_the_root_can_verify_the_chain(int intermediates, bool keyFirst)
    {
        using var copy = RawServer.Echo();
        var (root, pem) = TestCertificates.Chain("a.test", intermediates, keyFirst);
        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Http) with { Tls = new("s", 1, pem) }, copy.Port);

        await using var stream = await Connect(port, root);

        Assert.True(stream is SslStream { IsAuthenticated: true });
    }

    private static SslClientAuthenticationOptions Trusting(X509Certificate2 root)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.Add(root);
        return new() { TargetHost = "a.test", CertificateChainPolicy = policy };
    }

    private static async Task<Stream> Connect(int port, X509Certificate2? root)
    {
        var plain = await SharedRouter.Connect(port);
        if (root is null) return plain;

        var secure = new SslStream(plain);
        await secure.AuthenticateAsClientAsync(Trusting(root));
        return secure;
    }

    private async Task CompareHttp1(RouteProtocol protocol, bool hasTls, int firstSeed, int count)
    {
        using var copy = new RawServer(stream => Http1Ends.Serve(stream, () => _play));
        var (root, pem) = TestCertificates.Chain("a.test", 1, keyFirst: false);
        var port = await router.Publish(SharedRouter.Route(protocol) with { Tls = hasTls ? new("s", 1, pem) : null }, copy.Port);

        await Compare(
            firstSeed, count, joinsRepeatedFields: false,
            play => Ask(copy.Port, null, play),
            play => Ask(port, hasTls ? root : null, play));

        static async Task Ask(int port, X509Certificate2? root, Play play)
        {
            await using var stream = await Connect(port, root);
            await Http1Ends.Ask(stream, play);
        }
    }

    private async Task CompareHttp2(RouteProtocol protocol, bool hasTls, int firstSeed, int count)
    {
        var direct = FreePorts.Next();
        await using var modern = await Http2Ends.StartServer(direct, () => _play);
        using var older = new RawServer(stream => Http1Ends.Serve(stream, () => _play));
        var (root, pem) = TestCertificates.Chain("a.test", 1, keyFirst: false);
        var route = SharedRouter.Route(protocol) with { Tls = hasTls ? new("s", 1, pem) : null };
        var port = await router.Publish(route, protocol == RouteProtocol.Http2 ? direct : older.Port);
        var handler = Http2Ends.Handler();
        handler.SslOptions = Trusting(root);
        using var client = new HttpMessageInvoker(handler);

        await Compare(
            firstSeed, count, joinsRepeatedFields: true,
            play => Http2Ends.Ask(client, $"http://127.0.0.1:{direct}", play),
            play => Http2Ends.Ask(client, $"{(hasTls ? "https" : "http")}://127.0.0.1:{port}", play));
    }

    private async Task Compare(int firstSeed, int count, bool joinsRepeatedFields, Func<Play, Task> direct, Func<Play, Task> routed)
    {
        foreach (var seed in Enumerable.Range(firstSeed, count))
        {
            var script = new Script(seed);
            var expected = await Run(script, direct);
            var actual = await Run(script, routed);
            var differences = expected.Except(actual).Select(line => "- " + line)
                .Concat(actual.Except(expected).Select(line => "+ " + line));
            var text = string.Join('\n', differences.Select(line => line[..Math.Min(line.Length, 200)]));
            Assert.True(text == "", $"seed {seed}, {script}\n{text}\n{router.Output}");
        }

        async Task<string[]> Run(Script script, Func<Play, Task> client)
        {
            _play = new(script, joinsRepeatedFields);
            var failure = await Record.ExceptionAsync(async () =>
            {
                await client(_play).WaitAsync(TimeSpan.FromMinutes(1));
                await _play.ServerIsDone.Wait();
            });
            Assert.True(failure is null || client == routed, $"{script} fails without the router: {failure}");
            return failure is null ? _play.Seen : [.. _play.Seen, failure.Message];
        }
    }
}
