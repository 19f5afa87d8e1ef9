using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MesosOrleans.Bench;

/// <summary>Writes an authority, and one certificate for every party of a bench on this machine: as <c>deploy/certificates.sh</c> makes them, without openssl.</summary>
internal static class BenchCertificate
{
    /// <summary>Three files in PEM.</summary>
    public static (string Certificate, string Key, string Authority) Write(string folder)
    {
        var (from, to) = (DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1));
        using var signing = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var authority = new CertificateRequest("O=MesosOrleans, CN=bench authority", signing, HashAlgorithmName.SHA256);
        authority.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: true, pathLengthConstraint: 0, critical: true));
        authority.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        using var signer = authority.CreateSelfSigned(from, to);

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var own = new CertificateRequest("O=MesosOrleans, OU=silo, CN=bench", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        own.CertificateExtensions.Add(names.Build());
        own.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        own.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")], critical: false));
        using var certificate = own.Create(signer, from, to, [1]);

        return (Save("bench.crt", certificate.ExportCertificatePem()), Save("bench.key", key.ExportPkcs8PrivateKeyPem()), Save("ca.crt", signer.ExportCertificatePem()));

        string Save(string name, string text)
        {
            var path = Path.Combine(folder, name);
            File.WriteAllText(path, text);
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }

            return path;
        }
    }
}
