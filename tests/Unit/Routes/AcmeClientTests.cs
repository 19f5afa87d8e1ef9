using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using MesosOrleans.Silo.Routes.Acme;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

/// <summary>The refusals and delays that Pebble does not produce. <c>EdgeClusterTests</c> orders from Pebble itself.</summary>
public sealed class AcmeClientTests : IDisposable
{
    private const string Base = "https://ca.test/";
    private const string Pending = $$"""{"type": "http-01", "url": "{{Base}}challenge", "status": "pending" """;
    private const string Failed = $$"""{"status": "pending", "challenges": [{{Pending}}, "error": {"detail": "no route"} }]}""";

    private readonly ScriptedAuthority _authority = new();
    private readonly InstantTime _time = new();
    private readonly AcmeAccountKey _key = new(AcmeAccountKey.CreatePem());
    private readonly HttpClient _http;

    public AcmeClientTests() => _http = new(_authority);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _http.Dispose();
        _authority.Dispose();
        _key.Dispose();
    }

    [Fact]
    public async Task A_challenge_that_stays_open_is_tried_again_and_then_fails_with_its_error()
    {
        _authority.Usual["authorization"] = Failed;

        var refusal = await Assert.ThrowsAsync<AcmeException>(() => Order());

        Assert.Equal("the authority refused: no route", refusal.Message);
        Assert.Equal(3, _authority.Sent("challenge").Count);
    }

    [Fact]
    public async Task A_challenge_that_has_failed_once_can_still_succeed()
    {
        _authority.Next("authorization", HttpStatusCode.OK, $$"""{"status": "pending", "challenges": [{{Pending}} }]}""");
        _authority.Next("authorization", HttpStatusCode.OK, Failed);

        Assert.StartsWith("chain", await Order(), StringComparison.Ordinal);
        Assert.Equal(2, _authority.Sent("challenge").Count);
    }

    [Fact]
    public async Task The_client_waits_as_long_as_the_authority_asks_within_bounds()
    {
        _authority.Next("newOrder", HttpStatusCode.ServiceUnavailable, "<html>", retryAfter: "3");
        _authority.Next("finalize", HttpStatusCode.OK, """{"status": "processing"}""", retryAfter: "15");
        _authority.Next("order", HttpStatusCode.OK, _authority.Usual["order"]);
        _authority.Next("order", HttpStatusCode.OK, """{"status": "processing"}""", retryAfter: "86400");
        _authority.Usual["order"] = _authority.Usual["finalize"];

        await Order();

        Assert.Equal([3, 15, 60], _time.Waits.Select(wait => wait.TotalSeconds));
    }

    [Theory, InlineData("7200"), InlineData("Tue, 01 Jan 2030 02:00:00 GMT")]
    public async Task A_rate_limit_ends_the_order_and_names_its_time(string retryAfter)
    {
        _authority.Next("newOrder", HttpStatusCode.TooManyRequests, """{"detail": "too many"}""", retryAfter);

        var refusal = await Assert.ThrowsAsync<AcmeException>(() => Order(replacedId: "a.b"));

        Assert.Equal(TimeSpan.FromHours(2), refusal.RetryAfter);
        Assert.Single(_authority.Sent("newOrder"));
    }

    [Fact]
    public async Task An_order_names_the_certificate_that_it_replaces_unless_the_authority_objects()
    {
        _authority.Next("newOrder", HttpStatusCode.Conflict, """{"type": "urn:ietf:params:acme:error:alreadyReplaced"}""");
        await Order(replacedId: "a.b");

        _authority.Usual["directory"] = _authority.Usual["directory"].Replace("renewalInfo", "other", StringComparison.Ordinal);
        await Order(replacedId: "a.b");

        Assert.Equal(["a.b", null, null], _authority.Sent("newOrder").Select(order => (string?)order!["replaces"]));
    }

    [Fact]
    public async Task A_binding_is_sent_only_to_create_the_account()
    {
        var external = new ExternalAccount("kid", new byte[32]);
        _authority.Next("newAccount", HttpStatusCode.BadRequest, """{"type": "urn:ietf:params:acme:error:accountDoesNotExist"}""");

        await Order(external: external);
        await Order(external: external);

        Assert.Equal([false, true, false], _authority.Sent("newAccount").Select(account => account!["externalAccountBinding"] is not null));
    }

    [Fact]
    public async Task An_authority_that_needs_a_binding_is_answered_with_the_flags()
    {
        _authority.Next("newAccount", HttpStatusCode.BadRequest, """{"type": "urn:ietf:params:acme:error:externalAccountRequired"}""");

        var refusal = await Assert.ThrowsAsync<AcmeException>(() => Order());

        Assert.Contains("--acme_eab_kid and --acme_eab_key", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--acme_eab_kid=a --acme_eab_key=hush!hush", "bad value for --acme_eab_key")]
    [InlineData("--acme_eab_key=hushhush", "give both")]
    [InlineData("--acme_eab_kid=a --acme_eab_key=hush+/A=", "needs --acme_directory")]
    public void A_wrong_binding_is_refused_without_showing_its_key(string flags, string cause)
    {
        var refusal = Assert.Throws<FlagException>(() => SiloFlags.Set.Parse(["--work_dir=/w", .. flags.Split(' ')]));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", refusal.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_renewal_window_is_read_under_the_ID_of_the_RFCs_example()
    {
        const string Id = "aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE";
        var issuerKey = Convert.FromHexString("69885B6B87464041E1B37B847BA0AE2CDE01C8D4");
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(issuerKey));
        var start = _time.GetUtcNow();
        using var leaf = request.Create(new("CN=ca"), X509SignatureGenerator.CreateForECDsa(key), start, start, [0x87, 0x65, 0x43, 0x21]);
        const string Window = """{"suggestedWindow": {"start": "2030-01-01T00:00:00Z", "end": "2030-01-02T01:00:00.000000000+01:00"}}""";
        _authority.Next(Id, HttpStatusCode.OK, Window, retryAfter: "21600");
        _authority.Next(Id, HttpStatusCode.OK, Window.Replace("01-02", "01-01", StringComparison.Ordinal));
        var session = await Open();

        var advice = await RenewalInfo.Read(session, leaf.ExportCertificatePem(), Cancel);

        Assert.Equal(new(new(start, start.AddDays(1)), TimeSpan.FromHours(6)), advice);
        await Assert.ThrowsAsync<AcmeException>(() => RenewalInfo.Read(session, leaf.ExportCertificatePem(), Cancel));
    }

    private async Task<AcmeSession> Open()
    {
        var session = new AcmeSession(_http, _time);
        await session.ReadDirectory(new(Base + "directory"), Cancel);
        return session;
    }

    private async Task<string> Order(string? replacedId = null, ExternalAccount? external = null)
    {
        var client = new AcmeClient(await Open(), _key, _time);
        await client.LogIn(null, external, Cancel);
        return await client.Order("shop.test", replacedId, Cancel);
    }

    /// <summary>Notes each wait, and ends it at once.</summary>
    private sealed class InstantTime : TimeProvider
    {
        public List<TimeSpan> Waits { get; } = [];

        public override DateTimeOffset GetUtcNow() => new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits.Add(dueTime);
            Assert.True(Waits.Count < 100, "the client polls for ever");
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }

    /// <summary>Gives the answers that a test has queued for a resource, and then those of an order that succeeds.</summary>
    private sealed class ScriptedAuthority : HttpMessageHandler
    {
        private readonly List<Answer> _queued = [];
        private readonly List<(string Resource, JsonNode? Payload)> _requests = [];

        public Dictionary<string, string> Usual { get; } = new()
        {
            ["directory"] = $$"""
                {"newNonce": "{{Base}}nonce", "newAccount": "{{Base}}newAccount", "newOrder": "{{Base}}newOrder", "renewalInfo": "{{Base}}"}
                """,
            ["newOrder"] = $$"""{"authorizations": ["{{Base}}authorization"]}""",
            ["authorization"] = """{"status": "valid"}""",
            ["order"] = $$"""{"status": "ready", "finalize": "{{Base}}finalize"}""",
            ["finalize"] = $$"""{"status": "valid", "certificate": "{{Base}}certificate"}""",
            ["certificate"] = "chain",
        };

        public void Next(string resource, HttpStatusCode status, string body, string? retryAfter = null) =>
            _queued.Add(new(resource, status, body, retryAfter));

        public List<JsonNode?> Sent(string resource) => [.. _requests.Where(one => one.Resource == resource).Select(one => one.Payload)];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var resource = request.RequestUri!.AbsolutePath[1..];
            var signed = request.Content is null ? null : JsonNode.Parse(await request.Content.ReadAsStringAsync(cancellationToken));
            if ((string?)signed?["payload"] is { Length: > 0 } payload)
            {
                _requests.Add((resource, JsonNode.Parse(Base64Url.DecodeFromChars(payload))));
            }

            var answer = _queued.Find(one => one.Resource == resource)
                ?? new(resource, HttpStatusCode.OK, Usual.GetValueOrDefault(resource, "{}"), null);
            _queued.Remove(answer);
            var response = new HttpResponseMessage(answer.Status) { Content = new StringContent(answer.Body) };
            response.Headers.Add("Replay-Nonce", "nonce");
            response.Headers.Location = new(Base + "order");
            if (answer.RetryAfter is not null) response.Headers.Add("Retry-After", answer.RetryAfter);

            return response;
        }

        private sealed record Answer(string Resource, HttpStatusCode Status, string Body, string? RetryAfter);
    }
}
