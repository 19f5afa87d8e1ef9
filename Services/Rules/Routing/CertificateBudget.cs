using System.Text.Json;
using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>
/// Bounds the certificates that one team can have the routers hold. Each service's row carries its own copy of a certificate, so small
/// definitions that all name one large secret could otherwise fill the memory of every agent.
/// </summary>
internal static class CertificateBudget
{
    public const string Problem =
        "the routers take 16 MiB of certificates from a top-level role, counted for each service; publish with fewer services";

    private const int MaxBytesPerTeam = 16 << 20;

    /// <summary>Returns the services that get no certificates. Older services come first.</summary>
    public static HashSet<string> FindExcess(IEnumerable<RouteRow> rows, Func<RouteClaim, CertificateLookup?> certificateOf)
    {
        Dictionary<string, int> sizes = [];
        Dictionary<string, long> usedByTeam = [];
        HashSet<string> excess = [];
        var withTls = rows.Where(row => row.Claims.Any(claim => claim.Publication.TlsSecret is not null));
        var oldestFirst = withTls.OrderBy(row => row.Claims.Min(claim => claim.Since)).ThenBy(row => row.Entry.Key, StringComparer.Ordinal);
        foreach (var row in oldestFirst)
        {
            var team = Teams.Of(row.Claims[0].Role);
            var certificates = row.Claims.Select(claim => certificateOf(claim)?.Certificate).OfType<RouteCertificate>();
            var used = usedByTeam.GetValueOrDefault(team) + certificates.DistinctBy(one => one.Secret).Sum(SizeOf);
            if (used > MaxBytesPerTeam) excess.Add(row.Entry.Key);
            else usedByTeam[team] = used;
        }

        return excess;

        // A row is JSON, in which one character of a secret may take six.
        int SizeOf(RouteCertificate certificate)
        {
            if (!sizes.ContainsKey(certificate.Secret))
                sizes[certificate.Secret] = JsonEncodedText.Encode(certificate.Pem ?? "").EncodedUtf8Bytes.Length;

            return sizes[certificate.Secret];
        }
    }
}
