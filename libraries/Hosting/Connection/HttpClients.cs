using System.Diagnostics;
using System.Net;
using System.Net.Security;

namespace MesosOrleans.Connection;

/// <summary>
/// Builds every HTTP client of the product. Each starts from <see cref="Direct"/>, which turns off all that .NET does unasked. A null
/// for the TLS options means the system's CAs.
/// </summary>
internal static class HttpClients
{
    private const int DownloadRedirectsMax = 10;

    /// <summary>A client has no default timeout. Give <see cref="Timeout.InfiniteTimeSpan"/> only if a token limits each call.</summary>
    public static HttpClient Create(SocketsHttpHandler handler, TimeSpan timeout) => new(handler) { Timeout = timeout };

    /// <summary>For calls within the cluster or the machine, which reach only the address that the caller names.</summary>
    public static SocketsHttpHandler Direct(SslClientAuthenticationOptions? tls = null) => new()
    {
        SslOptions = tls ?? TlsSettings.PublicClient(),
        // An agent's proxy variables are meant for downloads, and Orleans cannot use a proxy anyway.
        UseProxy = false,
        // A redirect would let the peer choose the next address.
        AllowAutoRedirect = false,
        // One client serves many users.
        UseCookies = false,
        // Size limits and checksums apply to the bytes as they were sent.
        AutomaticDecompression = DecompressionMethods.None,
        // A request's trace ID and baggage must not travel on to tasks or other servers.
        ActivityHeadersPropagator = null,
        // The call's timeout covers connecting.
        ConnectTimeout = Timeout.InfiniteTimeSpan,
    };

    /// <summary>For a user's command, whose machine may reach the cluster only through the proxy in its environment.</summary>
    public static SocketsHttpHandler ForCommands(SslClientAuthenticationOptions? tls)
    {
        var handler = ForOutsideServers(tls);
        handler.Proxy = new FallbackProxy(HttpClient.DefaultProxy, TimeProvider.System);
        return handler;
    }

    /// <summary>For a server outside the cluster, to which the proxy variables apply as they are.</summary>
    public static SocketsHttpHandler ForOutsideServers(SslClientAuthenticationOptions? tls)
    {
        var handler = Direct(tls);
        handler.UseProxy = true;
        return handler;
    }

    /// <summary>For health and readiness checks. A task's certificate does not name the address that a check asks.</summary>
    public static SocketsHttpHandler ForChecks()
    {
        var handler = Direct(TlsSettings.UnverifiedClient());

        // Each check connects anew, because an open connection says nothing about the listener.
        handler.PooledConnectionLifetime = TimeSpan.Zero;
        return handler;
    }

    /// <summary>For the fetcher. .NET follows no redirect from HTTPS to HTTP, and drops the credentials at each redirect.</summary>
    public static SocketsHttpHandler ForDownloads(TimeSpan connectTimeout)
    {
        var handler = Direct();
        handler.UseProxy = true;
        handler.AllowAutoRedirect = true;
        handler.MaxAutomaticRedirections = DownloadRedirectsMax;
        handler.ConnectTimeout = connectTimeout;

        // A name may move to another address.
        handler.PooledConnectionLifetime = TimeSpan.FromMinutes(2);
        return handler;
    }

    /// <summary>For the programs of the SDK's users, which expect .NET's own HTTP defaults.</summary>
    public static SocketsHttpHandler ForSdkUsers(SslClientAuthenticationOptions tls, bool followsRedirects)
    {
        var handler = Direct(tls);
        handler.UseProxy = true;
        handler.AllowAutoRedirect = followsRedirects;
        handler.UseCookies = true;
        handler.ActivityHeadersPropagator = DistributedContextPropagator.Current;
        return handler;
    }
}
