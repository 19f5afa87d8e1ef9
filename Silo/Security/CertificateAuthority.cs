using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Authentication;
using MesosOrleans.Security;

namespace MesosOrleans.Silo.Security;

/// <summary>Issues certificates. It takes only the public key from a request, and dictates the subject and all extensions.</summary>
internal sealed class CertificateAuthority(StoredAuthority stored, SealingKey key, TimeSpan lifetime)
{
    public const string ClientUnit = "client";

    private const string Organization = "MesosOrleans", ServerUsage = "1.3.6.1.5.5.7.3.1", ClientUsage = "1.3.6.1.5.5.7.3.2";
    private const int Years = 20;

    /// <summary>Allows for clocks that are behind.</summary>
    private static readonly TimeSpan Backdating = TimeSpan.FromHours(1);

    /// <summary>A CA cannot be renewed, so its time must not depend on a clock that may be wrong at a machine's first boot.</summary>
    private static readonly DateTimeOffset AuthorityStart = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public X509Certificate2 Certificate { get; } = X509Certificate2.CreateFromPem(stored.Certificate);

    public static StoredAuthority Create(SealingKey key, DateTimeOffset now)
    {
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=cluster authority {Guid.NewGuid():N}, O={Organization}", pair, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        var isClockBehind = now - Backdating < AuthorityStart;
        using var certificate = isClockBehind
            ? request.CreateSelfSigned(now - Backdating, AuthorityStart.AddYears(Years))
            : request.CreateSelfSigned(AuthorityStart, now.AddYears(Years));
        var pem = certificate.ExportCertificatePem() + "\n";
        return new(pem, key.Seal(pair.ExportPkcs8PrivateKey(), pem));
    }

    /// <summary>Returns null unless the request is signed by its own key.</summary>
    public static PublicKey? KeyOf(string signingRequest)
    {
        try
        {
            return CertificateRequest.LoadSigningRequestPem(signingRequest, HashAlgorithmName.SHA256).PublicKey;
        }
        catch (Exception e) when (e is CryptographicException or NotSupportedException)
        {
            return null;
        }
    }

    public static X509Certificate2? ParseOrNull(string? pem)
    {
        try
        {
            return Certificates.Parse(pem ?? "").FirstOrDefault();
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>The random serial number spreads renewals between 50% and 70% of the lifetime.</summary>
    public bool IsDue(X509Certificate2? current, PublicKey owner, string[] names, DateTimeOffset now) =>
        current is null || current.Issuer != Certificate.Subject || Certificates.NodeId(current.PublicKey) != Certificates.NodeId(owner)
        || !Certificates.Names(current).ToHashSet().SetEquals(names) || current.NotBefore > now
        || current.NotAfter - now < lifetime * (0.3 + (0.2 * current.SerialNumberBytes.Span[^1] / byte.MaxValue))
        || current.NotAfter - now > lifetime + Backdating;

    public string Issue(PublicKey owner, string unit, string commonName, string[] names, DateTimeOffset now)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(commonName);
        subject.AddOrganizationalUnitName(unit);
        subject.AddOrganizationName(Organization);
        var request = new CertificateRequest(subject.Build(), owner, HashAlgorithmName.SHA256);
        var extensions = request.CertificateExtensions;
        extensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        extensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        extensions.Add(new X509EnhancedKeyUsageExtension(names is [] ? [new(ClientUsage)] : [new(ClientUsage), new(ServerUsage)], false));
        extensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(Certificate, true, includeIssuerAndSerial: false));
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in names)
        {
            if (IPAddress.TryParse(name, out var ip)) alternatives.AddIpAddress(ip);
            else alternatives.AddDnsName(name);
        }

        if (names is not []) extensions.Add(alternatives.Build());
        using var pair = ECDsa.Create();
        pair.ImportPkcs8PrivateKey(key.Open(stored.SealedKey, stored.Certificate), out _);
        using var issued = request.Create(
            Certificate.SubjectName, X509SignatureGenerator.CreateForECDsa(pair), now - Backdating, now + lifetime,
            RandomNumberGenerator.GetBytes(16));
        return issued.ExportCertificatePem() + "\n";
    }
}
