using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MesosOrleans.Http;
using MesosOrleans.Security;
using MesosOrleans.Silo.Security.SignOn;
using MesosOrleans.Tests.Unit.Routes;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

/// <summary>The client against a provider on loopback that answers what each test says.</summary>
public sealed class OidcClientTests : IDisposable
{
    private static readonly RsaSecurityKey Key = new(RSA.Create(2048)), OtherKey = new(RSA.Create(2048));
    private static readonly JsonWebTokenHandler Handler = new() { SetDefaultTimesOnTokenCreation = false };

    private readonly Dictionary<string, string> _answers = [];
    private readonly RawServer _server;
    private readonly StoredProvider _provider;

    public OidcClientTests()
    {
        _server = new(async stream =>
        {
            var wire = new Routes.Wire(stream);
            while (await wire.ReadHead() is { } head)
            {
                await wire.ReadBody(head, untilClosed: false);
                var body = _answers[head.StartLine.Split(' ')[1].Split('/')[^1]];
                await wire.Write($"HTTP/1.1 200 OK\r\nContent-Length: {body.Length}\r\n\r\n{body}");
            }
        });
        _provider = new("id", $"http://127.0.0.1:{_server.Port}/common/v2.0", "mesos");
        Announce(_provider.Issuer);
    }

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task Signed_UserInfo_gives_its_groups()
    {
        var claims = await LogIn(Sign(UserInfo(), Key) + "\n");

        Assert.Equal(["ops"], claims.Identify(_provider).Groups);
    }

    [Theory]
    [InlineData("iss", "UserInfo names another issuer")]
    [InlineData("aud", "UserInfo was made for another client")]
    [InlineData("sub", "about another subject")]
    public Task Signed_UserInfo_with_a_wrong_claim_is_refused(string claim, string cause)
    {
        var wrong = UserInfo();
        wrong[claim] = "other";
        return IsRefused(Sign(wrong, Key), cause);
    }

    [Fact]
    public async Task Only_a_published_key_signs_UserInfo()
    {
        await IsRefused(Sign(UserInfo(), OtherKey), "UserInfo is not signed");
        await IsRefused(Handler.CreateToken(UserInfo().ToJsonString()), "UserInfo is not signed");
    }

    [Theory, InlineData("https://login.microsoftonline.com/{tenantid}/v2.0"), InlineData("https://sts.windows.net/{tenantid}/")]
    public async Task An_issuer_for_all_tenants_is_refused_with_advice_that_works(string issuer)
    {
        Announce(issuer);
        using var client = new OidcClient(_provider, TestContext.Current.CancellationToken);

        var refusal = await Assert.ThrowsAsync<ApiException>(client.Discover);

        Assert.Contains("the issuer of your own tenant", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("{tenantid}", refusal.Message, StringComparison.Ordinal);
    }

    private static string Sign(JsonObject payload, RsaSecurityKey key) =>
        Handler.CreateToken(payload.ToJsonString(), new SigningCredentials(key, SecurityAlgorithms.RsaSha256));

    private void Announce(string issuer) => _answers["openid-configuration"] = $$"""
        {
          "issuer": "{{issuer}}", "authorization_endpoint": "{{_provider.Issuer}}/auth", "token_endpoint": "{{_provider.Issuer}}/token",
          "jwks_uri": "{{_provider.Issuer}}/keys", "userinfo_endpoint": "{{_provider.Issuer}}/userinfo"
        }
        """;

    private JsonObject UserInfo() => new() { ["iss"] = _provider.Issuer, ["aud"] = "mesos", ["sub"] = "1", ["groups"] = "ops" };

    private async Task<SignOnClaims> LogIn(string userInfo)
    {
        var now = DateTimeOffset.UtcNow;
        var login = PendingLogin.Begin("browser", _provider, null, now);
        var idToken = UserInfo();
        idToken.Remove("groups");
        idToken["nonce"] = login.Nonce;
        idToken["exp"] = now.AddHours(1).ToUnixTimeSeconds();
        var modulus = Base64UrlEncoder.Encode(Key.Rsa.ExportParameters(includePrivateParameters: false).Modulus);
        _answers["keys"] = $$"""{"keys": [{"kty": "RSA", "n": "{{modulus}}", "e": "AQAB"}]}""";
        _answers["token"] = $$"""{"access_token": "a", "id_token": "{{Sign(idToken, Key)}}"}""";
        _answers["userinfo"] = userInfo;

        using var client = new OidcClient(_provider, TestContext.Current.CancellationToken);
        return await client.Redeem(login, "code", "https://mesos.example.com/", secret: null);
    }

    private async Task IsRefused(string userInfo, string cause)
    {
        var refusal = await Assert.ThrowsAsync<ApiException>(() => LogIn(userInfo));
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }
}
