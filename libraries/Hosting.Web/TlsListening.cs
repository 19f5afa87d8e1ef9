using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Connection;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace MesosOrleans.Web;

/// <summary>HTTP over TLS, where there are certificates.</summary>
internal static class TlsListening
{
    /// <exception cref="TlsException">The certificate is not for a server.</exception>
    public static void UseTls(this ListenOptions listen, TlsIdentity? tls)
    {
        if (tls is null) return;
        if (tls.Own is not { } own || !IsForServers(own))
            throw new TlsException("--tls_cert must name a server certificate, whose extended key usage has serverAuth");

        // Given a certificate instead of options, Kestrel would download its issuers and OCSP answers.
        listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = hello => new(OptionsFor(hello.ClientHelloInfo, tls)) });
    }

    /// <summary>Only an agent's link shows a certificate. Others show a secret or a session, as browsers have none.</summary>
    private static SslServerAuthenticationOptions OptionsFor(SslClientHelloInfo hello, TlsIdentity tls) =>
        hello.ServerName == TlsIdentity.LinkServerName ? tls.ForLinks() : TlsSettings.Server(tls.Files.Current.Context);

    private static bool IsForServers(X509Certificate2 certificate) => certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
        .All(extension => extension.EnhancedKeyUsages[TlsIdentity.ServerAuthentication] is not null);
}
