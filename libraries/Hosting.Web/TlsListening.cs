using MesosOrleans.Connection;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace MesosOrleans.Web;

/// <summary>HTTP over TLS, where there are certificates.</summary>
internal static class TlsListening
{
    public static void UseTls(this ListenOptions listen, TlsIdentity? tls)
    {
        if (tls is not null)
        {
            // Who asks shows who it is by a secret or a session: browsers have no certificates.
            listen.UseHttps(https =>
            {
                https.ServerCertificate = tls.Own;
                https.OnAuthenticate = (_, handshake) =>
                    (handshake.ServerCertificate, handshake.ServerCertificateContext) = (null, tls.Files.Current.Context);
            });
        }
    }
}
