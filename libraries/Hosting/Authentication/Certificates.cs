using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MesosOrleans.Authentication;

/// <summary>Reads what the cluster's certificates say.</summary>
internal static class Certificates
{
    private const string OrganizationalUnit = "2.5.4.11";
    private const int NodeIdBytes = 16;

    public static X509Certificate2Collection Parse(string pem)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pem);
        return all;
    }

    public static string Fingerprint(X509Certificate2 certificate) => Base64Url.EncodeToString(SHA256.HashData(certificate.RawData));

    public static string[] Fingerprints(string pem) => [.. Parse(pem).Select(Fingerprint)];

    /// <summary>A machine's ID follows from its key, so a repeated join yields the same identity.</summary>
    public static string NodeId(PublicKey key) =>
        Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()), 0, NodeIdBytes);

    public static bool HasUnit(X509Certificate? shown, string unit) => shown is X509Certificate2 certificate
        && certificate.SubjectName.EnumerateRelativeDistinguishedNames().Any(name =>
            !name.HasMultipleElements && name.GetSingleElementType().Value == OrganizationalUnit && name.GetSingleElementValue() == unit);

    public static string[] Names(X509Certificate2 certificate) =>
    [
        .. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(ip => ip.ToString()))),
    ];
}
