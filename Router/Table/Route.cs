using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MesosOrleans.Connection;

namespace MesosOrleans.Router.Table;

internal sealed class Route(PublishedRoute published, Upstream upstream)
{
    /// <summary>Some request of this route has got an answer other than 400, 403, 404 or a server's error.</summary>
    public bool HasServed { get; set; }

    public PublishedRoute Published => published;

    public Upstream Upstream => upstream;

    /// <summary>Follows the service's copies, which change more often than its routes.</summary>
    public Balancer Balancer { get; set; } = Balancer.Empty;

    /// <summary>Each service and path has its own, because one host's cookies reach all of its routes below a path.</summary>
    public string CookieName =>
        field ??= $"mesos-copy-{(uint)Affinity.HashOf(Encoding.UTF8.GetBytes(upstream.Service + published.Path)):x8}";

    public SslStreamCertificateContext? Certificate => field ??= published.Tls?.Pem is { } pem ? Load(pem) : null;

    /// <summary>A route's path matches whole segments, so /api does not match /apis.</summary>
    public bool Matches(string path) => published.Path == "/"
        || (path.StartsWith(published.Path, StringComparison.Ordinal) && path.AsSpan(published.Path.Length) is [] or ['/', ..]);

    private static SslStreamCertificateContext Load(string pem)
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPem(pem);
        return TlsSettings.ContextWithChain(X509Certificate2.CreateFromPem(pem, pem), [.. chain.Skip(1)]);
    }
}
