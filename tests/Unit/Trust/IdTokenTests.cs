using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Http;
using MesosOrleans.Security;
using MesosOrleans.Silo.Security.SignOn;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

/// <summary>The tokens that a sound provider never sends.</summary>
public sealed class IdTokenTests
{
    private static readonly StoredProvider Provider = new("id", "https://id.example.com", "mesos");
    private static readonly RsaSecurityKey Key = new(RSA.Create(2048)), OtherKey = new(RSA.Create(2048));
    private static readonly JsonWebTokenHandler Handler = new() { SetDefaultTimesOnTokenCreation = false };

    [Fact]
    public async Task A_sound_token_gives_its_claims_also_with_several_audiences()
    {
        var claims = await Validate(Sign(Payload("""{"aud": ["api", "mesos"], "azp": "mesos"}"""), Key));

        Assert.Equal("1", claims.GetProperty("sub").GetString());
    }

    [Theory]
    [InlineData("""{"iss": "https://other.example.com"}""", "another issuer")]
    [InlineData("""{"aud": "mesos/"}""", "another client")]
    [InlineData("""{"aud": ["other", "mesos"], "azp": "other"}""", "another client")]
    [InlineData("""{"nonce": "other"}""", "another login")]
    [InlineData("""{"exp": 1000}""", "check the clocks")]
    [InlineData("""{"exp": null}""", "no expiry")]
    [InlineData("""{"sub": ""}""", "no subject")]
    public Task A_token_with_a_wrong_claim_is_refused(string change, string cause) => IsRefused(Sign(Payload(change), Key), cause);

    [Fact]
    public async Task Only_a_published_key_signs()
    {
        var shared = new SigningCredentials(new SymmetricSecurityKey(new byte[32]), SecurityAlgorithms.HmacSha256);

        await IsRefused(Sign(Payload("{}"), OtherKey), "not signed");
        await IsRefused(Handler.CreateToken(Payload("{}"), shared), "not signed");
        await IsRefused(Handler.CreateToken(Payload("{}")), "not signed");
        await IsRefused("no token", "malformed");
    }

    private static string Payload(string change)
    {
        var expires = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeSeconds();
        var payload = new JsonObject { ["iss"] = Provider.Issuer, ["aud"] = "mesos", ["sub"] = "1", ["nonce"] = "n", ["exp"] = expires };
        foreach (var (name, value) in JsonNode.Parse(change)!.AsObject())
        {
            if (value is null) payload.Remove(name);
            else payload[name] = value.DeepClone();
        }

        return payload.ToJsonString();
    }

    private static string Sign(string payload, RsaSecurityKey key) =>
        Handler.CreateToken(payload, new SigningCredentials(key, SecurityAlgorithms.RsaSha256));

    private static Task<JsonElement> Validate(string token)
    {
        var keys = new JsonWebKeySet();
        keys.Keys.Add(JsonWebKeyConverter.ConvertFromRSASecurityKey(new(Key.Rsa.ExportParameters(includePrivateParameters: false))));
        return IdTokens.Validate(token, Provider, keys, "n");
    }

    private static async Task IsRefused(string token, string cause)
    {
        var refusal = await Assert.ThrowsAsync<ApiException>(() => Validate(token));
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }
}
