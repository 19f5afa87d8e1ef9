using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MesosOrleans.Connection;

/// <summary>
/// By what one program shows over TLS that it is part of a cluster, and whom it believes: files in PEM, as <c>deploy/certificates.sh</c> makes them. Silos speak to nobody, and take no call of anybody, whose certificate
/// the cluster's authority has not signed; what a silo may is for those only whose certificate names the unit <c>silo</c>.
/// </summary>
public sealed class TlsIdentity : IDisposable
{
    private const string OrganizationalUnit = "2.5.4.11", SiloUnit = "silo";

    private readonly X509Certificate2Collection _authorities;

    private TlsIdentity(X509Certificate2? own, X509Certificate2Collection authorities) => (Own, _authorities) = (own, authorities);

    /// <summary>The certificate that is shown, with its key; null: none, which is enough to ask over HTTPS.</summary>
    public X509Certificate2? Own { get; }

    /// <summary>Reads the files.</summary>
    /// <param name="certificate">The own certificate; null: none.</param>
    /// <param name="key">Its key; null: none.</param>
    /// <param name="authority">The certificates of those that sign.</param>
    /// <exception cref="TlsException">A file cannot be used; the message says which.</exception>
    public static TlsIdentity Load(string? certificate, string? key, string authority)
    {
        var authorities = new X509Certificate2Collection();
        Read(authority, () => authorities.ImportFromPemFile(authority));
        if (authorities.Count == 0)
        {
            throw new TlsException($"the certificate file {authority} cannot be used: there is no certificate in it");
        }

        X509Certificate2? own = null;
        if (certificate is not null)
        {
            Read($"{certificate} with its key {key}", () => own = X509Certificate2.CreateFromPemFile(certificate, key));
        }

        return new TlsIdentity(own, authorities);
    }

    /// <summary>A client of HTTPS that believes the cluster's authority and no other.</summary>
    public SocketsHttpHandler Handler(bool followsRedirects = true) => new()
    {
        AllowAutoRedirect = followsRedirects,
        SslOptions = new SslClientAuthenticationOptions { CertificateChainPolicy = Policy() },
    };

    /// <summary>Shows this side to a silo at the other end, and wants to see one.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The other side is no silo of this cluster, or does not take this one.</exception>
    public Task AsClient(SslStream stream, CancellationToken cancel) => stream.AuthenticateAsClientAsync(
        new SslClientAuthenticationOptions
        {
            // Addresses change and silos are alike: that it is one is what counts.
            TargetHost = "",
            ClientCertificateContext = Context(),
            RemoteCertificateValidationCallback = (_, shown, _, _) => IsSigned(shown) && IsSilo(shown),
        },
        cancel);

    /// <summary>Connects to a libmesos program, whose certificate the cluster's authority must have signed.</summary>
    internal Task AsPeer(SslStream stream, CancellationToken cancel) => stream.AuthenticateAsClientAsync(
        new SslClientAuthenticationOptions
        {
            TargetHost = "",
            ClientCertificateContext = Context(),
            RemoteCertificateValidationCallback = (_, shown, _, _) => IsSigned(shown),
        },
        cancel);

    /// <summary>Takes a connection of whoever the authority has signed.</summary>
    /// <param name="stream">The connection.</param>
    /// <param name="silosOnly">Whether only silos are taken.</param>
    /// <param name="cancel">Ends the waiting.</param>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The other side does not show a certificate that counts here.</exception>
    public Task AsServer(SslStream stream, bool silosOnly, CancellationToken cancel) => stream.AuthenticateAsServerAsync(
        new SslServerAuthenticationOptions
        {
            ServerCertificateContext = Context(),
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, shown, _, _) => IsSigned(shown) && (!silosOnly || IsSilo(shown)),
        },
        cancel);

    /// <inheritdoc/>
    public void Dispose()
    {
        Own?.Dispose();
        foreach (var authority in _authorities)
        {
            authority.Dispose();
        }
    }

    private SslStreamCertificateContext? Context() => Own is null ? null : SslStreamCertificateContext.Create(Own, _authorities, offline: true);

    private X509ChainPolicy Policy()
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(_authorities);
        return policy;
    }

    private bool IsSigned(X509Certificate? shown)
    {
        if (shown is not X509Certificate2 certificate)
        {
            return false;
        }

        using var chain = new X509Chain { ChainPolicy = Policy() };
        return chain.Build(certificate);
    }

    private static bool IsSilo(X509Certificate? shown) => shown is X509Certificate2 certificate
        && certificate.SubjectName.EnumerateRelativeDistinguishedNames().Any(name => name.GetSingleElementType().Value == OrganizationalUnit && name.GetSingleElementValue() == SiloUnit);

    private static void Read(string what, Action read)
    {
        try
        {
            read();
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new TlsException($"the certificate file {what} cannot be used: {e.Message}", e);
        }
    }
}

/// <summary>Certificates cannot be used; the message is for the operator.</summary>
public sealed class TlsException(string message, Exception? inner = null) : Exception(message, inner);
