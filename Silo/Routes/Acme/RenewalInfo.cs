using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MesosOrleans.Services;

namespace MesosOrleans.Silo.Routes.Acme;

/// <summary>Asks when the authority wants a certificate renewed (ARI, RFC 9773). That is how it announces a revocation.</summary>
internal static class RenewalInfo
{
    public const string Resource = "renewalInfo";

    /// <summary>The certificate's ID (section 4.1). Null if it does not name its issuer's key.</summary>
    public static string? IdOf(string pem)
    {
        try
        {
            using var leaf = X509Certificate2.CreateFromPem(pem);
            var issuerKey = leaf.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier;
            if (issuerKey is null) return null;

            // These are the serial number's bytes as DER has them, with any leading zero.
            return $"{Base64Url.EncodeToString(issuerKey.Value.Span)}.{Base64Url.EncodeToString(leaf.SerialNumberBytes.Span)}";
        }
        catch (CryptographicException)
        {
            // A team can put any certificate into the secret.
            return null;
        }
    }

    public static async Task<RenewalAdvice> Read(AcmeSession session, string pem, CancellationToken cancel)
    {
        if (!session.Offers(Resource) || IdOf(pem) is not { } id) return new(null, null);

        var answer = await session.Get(new Uri($"{session.UrlOf(Resource).OriginalString.TrimEnd('/')}/{id}"), cancel);
        var suggested = answer.Json["suggestedWindow"];
        var window = new RenewalWindow(TimeIn(suggested?["start"]), TimeIn(suggested?["end"]));
        return window.Start < window.End ? new(window, answer.RetryAfter) : throw new AcmeException("the renewal window is empty");
    }

    private static DateTimeOffset TimeIn(JsonNode? text) =>
        DateTimeOffset.TryParse((string?)text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw new AcmeException("the renewal window lacks its start or its end");
}
