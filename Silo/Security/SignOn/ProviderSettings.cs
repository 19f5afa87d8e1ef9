using System.Security.Cryptography;
using System.Text;
using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Security;

namespace MesosOrleans.Silo.Security.SignOn;

/// <summary>Applies <c>mesos sso set</c>. A field that is left out stays, and an empty one takes its default.</summary>
internal static class ProviderSettings
{
    private const double MinLifetimeSeconds = 10, MaxLifetimeSeconds = 30 * 86_400;
    private const int IdLength = 16, MaxTextLength = 2048, MaxAuthoritiesLength = 64 << 10;

    /// <exception cref="ApiException">A field is not valid.</exception>
    public static StoredProvider Apply(StoredProvider? before, SignOnChange change, SealingKey key)
    {
        var issuer = change.Issuer?.Trim() ?? before?.Issuer;
        var clientId = change.ClientId?.Trim() ?? before?.ClientId;
        if (string.IsNullOrEmpty(issuer) || string.IsNullOrEmpty(clientId)) throw new ApiException(422, "give --issuer and --client_id");
        if (Validate(issuer, change) is { } problem) throw new ApiException(422, problem);

        var next = before ?? new("", issuer, clientId);
        var isSameClient = before?.ClientId == clientId && OidcClient.BaseOf(before.Issuer) == OidcClient.BaseOf(issuer);
        if (!isSameClient)
        {
            // One provider's secret must not go to another.
            var id = RandomNumberGenerator.GetHexString(IdLength);
            next = next with { Id = id, Issuer = issuer, ClientId = clientId, SealedSecret = null };
        }

        if (change.ClientSecret?.Trim() is { } secret)
        {
            next = next with { SealedSecret = secret == "" ? null : key.Seal(Encoding.UTF8.GetBytes(secret), OidcClient.SecretContext) };
        }

        return next with
        {
            Authorities = Replace(next.Authorities, change.ProviderCa, text => text),
            Url = Replace(next.Url, change.Url, text => new Uri(text).GetLeftPart(UriPartial.Authority)),
            Scopes = Replace(next.Scopes, change.Scopes, WithOpenId),
            NameClaim = Replace(next.NameClaim, change.NameClaim, text => text),
            GroupsClaim = Replace(next.GroupsClaim, change.GroupsClaim, text => text) ?? SignOnClaims.Groups,
            LoginLifetime = change.LoginLifetimeSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : next.LoginLifetime,
        };
    }

    private static string? Replace(string? stored, string? given, Func<string, string> read) => given?.Trim() switch
    {
        null => stored,
        "" => null,
        var text => read(text),
    };

    private static string WithOpenId(string scopes) =>
        string.Join(' ', scopes.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries).Prepend("openid").Distinct());

    private static string? Validate(string issuer, SignOnChange change)
    {
        string?[] texts = [issuer, change.ClientId, change.ClientSecret, change.Url, change.Scopes, change.NameClaim, change.GroupsClaim];
        if (texts.OfType<string>().Any(text => text.Length > MaxTextLength || text.Trim().Any(char.IsControl)))
        {
            return $"each setting must be one line of up to {MaxTextLength} characters";
        }

        if (!SignOnRules.IsSafeUrl(issuer) || new Uri(issuer) is not { Query: "", Fragment: "" })
        {
            return "--issuer must be the provider's URL with https://, and without a login or a query";
        }

        if (!string.IsNullOrWhiteSpace(change.Url) && !IsOrigin(change.Url.Trim()))
        {
            return "--url must be where browsers reach the cluster, without a path, such as https://mesos.example.com:5050";
        }

        if (!string.IsNullOrWhiteSpace(change.ProviderCa) && !HoldsOnlyCertificates(change.ProviderCa))
        {
            return $"--provider_ca must be a file of certificates in PEM, without a private key, and of up to {MaxAuthoritiesLength} bytes";
        }

        return change.LoginLifetimeSeconds is < MinLifetimeSeconds or > MaxLifetimeSeconds
            ? "--login_lifetime must be from ten seconds to 30 days"
            : null;
    }

    private static bool IsOrigin(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "https", UserInfo: "", PathAndQuery: "/", Fragment: "" };

    private static bool HoldsOnlyCertificates(string pem) => pem.Length <= MaxAuthoritiesLength
        && !pem.Contains("PRIVATE KEY", StringComparison.Ordinal) && CertificateAuthority.ParseOrNull(pem) is not null;
}
