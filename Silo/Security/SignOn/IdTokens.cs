using System.Buffers.Text;
using System.Text.Json;
using MesosOrleans.Http;
using MesosOrleans.Security;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace MesosOrleans.Silo.Security.SignOn;

/// <summary>Checks an ID token as section 3.1.3.7 of OpenID Connect Core asks, and signed UserInfo likewise.</summary>
internal static class IdTokens
{
    private const string IdToken = "ID token", UserInfo = "UserInfo";

    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);
    private static readonly string[] Algorithms = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    /// <summary>Returns the token's claims.</summary>
    /// <exception cref="ApiException">The token does not prove this login.</exception>
    public static async Task<JsonElement> Validate(string token, StoredProvider provider, JsonWebKeySet keys, string nonce)
    {
        var payload = await Verify(IdToken, token, provider, keys);
        var claims = new SignOnClaims(payload);
        if (claims.Text("nonce") != nonce) throw Refusal(IdToken, "belongs to another login");
        if (claims.Text("azp") is { } party && party != provider.ClientId) throw Refusal(IdToken, "was made for another client");
        if (string.IsNullOrEmpty(claims.Subject)) throw Refusal(IdToken, "names no subject");

        return payload;
    }

    /// <summary>Returns the claims of a signed answer of the UserInfo endpoint (section 5.3.2), which needs no expiry.</summary>
    /// <exception cref="ApiException">The provider has not signed it for this client.</exception>
    public static Task<JsonElement> ValidateUserInfo(string token, StoredProvider provider, JsonWebKeySet keys) =>
        Verify(UserInfo, token, provider, keys);

    private static async Task<JsonElement> Verify(string kind, string token, StoredProvider provider, JsonWebKeySet keys)
    {
        var result = await new JsonWebTokenHandler().ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidIssuer = provider.Issuer,
            ValidAudience = provider.ClientId,
            IgnoreTrailingSlashWhenValidatingAudience = false,
            IssuerSigningKeys = keys.GetSigningKeys(),
            ValidAlgorithms = Algorithms,
            ClockSkew = ClockSkew,
            RequireExpirationTime = kind == IdToken,
        });
        if (!result.IsValid) throw Refusal(kind, Describe(result.Exception));

        return JsonElement.Parse(Base64Url.DecodeFromChars(((JsonWebToken)result.SecurityToken).EncodedPayload));
    }

    private static ApiException Refusal(string kind, string reason) => new(502, $"The provider's {kind} {reason}.");

    // The library's own messages hide most values.
    private static string Describe(Exception problem) => problem switch
    {
        SecurityTokenExpiredException or SecurityTokenNotYetValidException =>
            $"is not valid at {TimeProvider.System.GetUtcNow():u}; check the clocks of the silo and the provider",
        SecurityTokenInvalidAudienceException => "was made for another client",
        SecurityTokenInvalidIssuerException { InvalidIssuer: null or "" } => "names no issuer",
        SecurityTokenInvalidIssuerException wrong => $"names another issuer, {wrong.InvalidIssuer}",
        SecurityTokenInvalidSignatureException or SecurityTokenInvalidAlgorithmException =>
            "is not signed by one of the provider's published keys; the provider must sign with RSA or ECDSA, and not with HS256",
        SecurityTokenNoExpirationException => "has no expiry",
        _ => "is malformed or encrypted; the provider must sign it, and not encrypt it",
    };
}
