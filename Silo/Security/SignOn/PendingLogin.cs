using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using MesosOrleans.Security;

namespace MesosOrleans.Silo.Security.SignOn;

/// <summary>A login that waits for the provider. It travels sealed as the request's <c>state</c>, so any silo can finish it.</summary>
/// <param name="Browser">The cookie of the browser that has begun it.</param>
/// <param name="Provider">The provider's <see cref="StoredProvider.Id"/>.</param>
/// <param name="Verifier">The secret of PKCE (RFC 7636).</param>
/// <param name="Expires">When it is too late.</param>
/// <param name="Page">The page to go on to. Null asks for a code for <c>mesos login</c>.</param>
internal sealed record PendingLogin(string Browser, string Provider, string Verifier, DateTimeOffset Expires, string? Page)
{
    /// <summary>Leaves time for a second factor or a new password.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(30);

    private const string Context = "pending login";
    private const int VerifierLength = 48;

    public string Challenge => Base64Url.EncodeToString(AccessRules.Hash(Verifier));

    public string Nonce => Base64Url.EncodeToString(AccessRules.Hash($"nonce {Verifier}"));

    public static PendingLogin Begin(string browser, StoredProvider provider, string? page, DateTimeOffset now) =>
        new(browser, provider.Id, RandomNumberGenerator.GetHexString(VerifierLength), now + Lifetime, page);

    /// <summary>Returns null unless this cluster has sealed the text.</summary>
    public static PendingLogin? Open(string text, SealingKey key)
    {
        if (!Base64Url.IsValid(text)) return null;
        if (new ClusterKeyring([key]).Open(Base64Url.DecodeFromChars(text), Context) is not { } bytes) return null;

        var parts = Encoding.UTF8.GetString(bytes).Split('\n');
        var expires = DateTimeOffset.FromUnixTimeSeconds(long.Parse(parts[3], CultureInfo.InvariantCulture));
        return new(parts[0], parts[1], parts[2], expires, parts[4] == "" ? null : parts[4]);
    }

    public string Seal(SealingKey key)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"{Browser}\n{Provider}\n{Verifier}\n{Expires.ToUnixTimeSeconds()}\n{Page}");
        return Base64Url.EncodeToString(key.Seal(Encoding.UTF8.GetBytes(text), Context));
    }
}
