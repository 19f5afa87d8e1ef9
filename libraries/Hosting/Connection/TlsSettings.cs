using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace MesosOrleans.Connection;

/// <summary>
/// Builds every TLS setting of the product. By default .NET calls the addresses in a certificate, for missing issuers, revocation lists
/// and OCSP answers, even if a callback then ignores the chain. The peer chooses those addresses, so nothing made here calls them.
/// </summary>
internal static class TlsSettings
{
    /// <summary>Verifies the server's chain and name against the given CAs, or else the system's.</summary>
    public static SslClientAuthenticationOptions PublicClient(X509Certificate2Collection? authorities = null) =>
        new() { CertificateChainPolicy = Policy(authorities) };

    /// <summary>Accepts any server. The caller must send no secret.</summary>
    [SuppressMessage("Security", "CA5359", Justification = "Checks send no secret, and a join verifies the answer against its pin.")]
    public static SslClientAuthenticationOptions UnverifiedClient() => Client(authorities: [], (_, _, _, _) => true);

    /// <summary>Builds the server's chain up to these CAs, and lets the callback decide.</summary>
    public static SslClientAuthenticationOptions Client(
        X509Certificate2Collection authorities, RemoteCertificateValidationCallback validate, SslStreamCertificateContext? own = null) =>
        new()
        {
            TargetHost = "",
            ClientCertificateContext = own,
            CertificateChainPolicy = Policy(authorities),
            RemoteCertificateValidationCallback = validate,
        };

    /// <summary>Asks clients for no certificate.</summary>
    public static SslServerAuthenticationOptions Server(SslStreamCertificateContext own) =>
        new() { ServerCertificateContext = own, CertificateChainPolicy = Policy(authorities: []) };

    /// <summary>Builds the client's chain up to these CAs, and lets the callback decide.</summary>
    public static SslServerAuthenticationOptions MutualServer(
        X509Certificate2Collection authorities, RemoteCertificateValidationCallback validate, SslStreamCertificateContext? own) => new()
        {
            ServerCertificateContext = own,
            ClientCertificateRequired = true,
            // HTTPS uses the same context, and its sessions have no client certificate.
            AllowTlsResume = false,
            CertificateChainPolicy = Policy(authorities),
            RemoteCertificateValidationCallback = validate,
        };

    /// <summary>Corrects the options that a library has built. Revocation stays as the operator has set it there.</summary>
    public static void DisableDownloads(SslClientAuthenticationOptions options)
    {
        options.CertificateChainPolicy = Policy(authorities: null);
        options.CertificateChainPolicy.RevocationMode = options.CertificateRevocationCheckMode;
    }

    /// <summary>The certificate to show, with those of its issuers that are given. It gets no OCSP answer to staple.</summary>
    public static SslStreamCertificateContext Context(X509Certificate2 own, X509Certificate2Collection issuers) =>
        SslStreamCertificateContext.Create(own, issuers, offline: true);

    /// <summary>
    /// The certificate to show, followed by exactly this chain. .NET would build a chain of its own, which ends at the first root that
    /// this machine trusts, and so lacks the cross-signed certificate that older clients need.
    /// </summary>
    public static SslStreamCertificateContext ContextWithChain(X509Certificate2 own, X509Certificate2[] chain)
    {
        var context = Context(own, [.. chain]);
        var built = context.IntermediateCertificates.Select(certificate => certificate.Thumbprint);
        if (!built.SequenceEqual(chain.Select(certificate => certificate.Thumbprint))) IntermediatesOf(context) = new(chain);

        return context;
    }

    /// <summary>A chain that trusts only these CAs.</summary>
    public static X509Chain Chain(X509Certificate2Collection authorities) => new() { ChainPolicy = Policy(authorities) };

    // .NET has no public way to set the chain (dotnet/runtime issue 59906). The native compiler resolves this without reflection.
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "<IntermediateCertificates>k__BackingField")]
    private static extern ref ReadOnlyCollection<X509Certificate2> IntermediatesOf(SslStreamCertificateContext context);

    private static X509ChainPolicy Policy(X509Certificate2Collection? authorities)
    {
        var policy = new X509ChainPolicy { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
        if (authorities is null) return policy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }
}
