using System.Collections.Concurrent;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using Microsoft.AspNetCore.Connections;

namespace MesosOrleans.Silo.Security;

/// <summary>Refuses and closes the gateway connections of removed nodes. Their certificates stay valid until they expire.</summary>
internal sealed class NodeConnections(SiloIdentity identity)
{
    private readonly ConcurrentDictionary<ConnectionContext, string> _open = new();
    private AccessView? _checked;

    /// <summary>Adds TLS to the gateway's connections.</summary>
    public void Use(IConnectionBuilder builder, TlsIdentity tls) => builder.Use(next => async connection =>
    {
        var secured = new ConnectionBuilder(builder.ApplicationServices);
        secured.UseTls(async (stream, cancel) =>
        {
            await tls.AsServer(stream, silosOnly: false, cancel);
            var node = _open[connection] = Certificates.NodeId(((X509Certificate2)stream.RemoteCertificate!).PublicKey);
            if (identity.View.IsRemoved(node)) throw new AuthenticationException($"node {node} was removed");
        });
        try
        {
            await secured.Use(_ => next).Build()(connection);
        }
        finally
        {
            _open.TryRemove(connection, out _);
        }
    });

    public void CloseRemoved()
    {
        var view = identity.View;
        if (Interlocked.Exchange(ref _checked, view) == view) return;
        foreach (var (connection, node) in _open.Where(one => view.IsRemoved(one.Value))) connection.Abort(new($"node {node} was removed"));
    }
}
