using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MesosOrleans.Tests.Support;

/// <summary>A certificate for 127.0.0.1 of a new CA. It names a web server of the test for its issuer, revocation list and OCSP.</summary>
public sealed class ForeignCertificate : IDisposable
{
    private readonly HttpFileServer _named = new();
    private readonly X509Certificate2 _certificate;

    public ForeignCertificate()
    {
        var from = DateTimeOffset.UtcNow.AddDays(-1);
        using var authorityKey = ECDsa.Create();
        var authorityRequest = new CertificateRequest($"CN={Guid.NewGuid()}", authorityKey, HashAlgorithmName.SHA256);
        authorityRequest.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var authority = authorityRequest.CreateSelfSigned(from, from.AddDays(3));

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=foreign", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var server = $"http://{_named.Address}";
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension([$"{server}/ocsp"], [$"{server}/issuer"]));
        request.CertificateExtensions.Add(CertificateRevocationListBuilder.BuildCrlDistributionPointExtension([$"{server}/revoked"]));
        using var issued = request.Create(authority, from, from.AddDays(2), [1]);

        _certificate = issued.CopyWithPrivateKey(key);
        Context = SslStreamCertificateContext.Create(_certificate, null, offline: true);
        AuthorityPem = authority.ExportCertificatePem();
        Pem = $"{issued.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";
    }

    public SslStreamCertificateContext Context { get; }

    public string AuthorityPem { get; }

    /// <summary>The certificate with its key.</summary>
    public string Pem { get; }

    /// <summary>The requests to the addresses in the certificate.</summary>
    public IReadOnlyCollection<string> Downloads => _named.Requests;

    public async Task<Stream> Serve(Stream plain, CancellationToken cancel)
    {
        var stream = new SslStream(plain);
        await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificateContext = Context }, cancel);
        return stream;
    }

    public void Dispose()
    {
        _named.Dispose();
        _certificate.Dispose();
    }
}
