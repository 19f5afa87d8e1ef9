using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MesosOrleans.Tests.Unit.Routes;

internal static class TestCertificates
{
    public static string SelfSigned(string host, DateTimeOffset from, DateTimeOffset until)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = RequestFor(host, key, isAuthority: false).CreateSelfSigned(from, until);
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>Its list of names is cut off.</summary>
    public static string WithMalformedNames(DateTimeOffset from, DateTimeOffset until)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=malformed", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509Extension("2.5.29.17", [0x30, 0x05, 0x82], critical: false));
        using var certificate = request.CreateSelfSigned(from, until);
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>Returns the root, and a secret with the leaf, its issuers below the root and its key.</summary>
    public static (X509Certificate2 Root, string Pem) Chain(string host, int intermediates, bool keyFirst)
    {
        var from = DateTimeOffset.UnixEpoch.AddYears(50);
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var root = RequestFor("root", rootKey, isAuthority: true).CreateSelfSigned(from, from.AddYears(70));
        var issuer = root;
        var chain = "";
        for (var level = 0; level <= intermediates; level++)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var isAuthority = level < intermediates;
            var request = RequestFor(isAuthority ? $"ca{level}" : host, key, isAuthority);
            using var signed = request.Create(issuer, from, from.AddYears(70), [1, (byte)level]);
            issuer = signed.CopyWithPrivateKey(key);
            chain = $"{signed.ExportCertificatePem()}\n{chain}";
        }

        var keyPem = issuer.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem() + "\n";
        return (root, keyFirst ? keyPem + chain : chain + keyPem);
    }

    private static CertificateRequest RequestFor(string name, ECDsa key, bool isAuthority)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, critical: true));
        return request;
    }
}
