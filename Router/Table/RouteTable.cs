using System.Collections.Concurrent;
using System.Net.Security;

namespace MesosOrleans.Router.Table;

/// <summary>
/// Finds the service for a port, host and path. One thread changes it while others read. A change touches only its own service, whereas
/// YARP's configuration would rebuild all routes.
/// </summary>
internal sealed class RouteTable
{
    private readonly ConcurrentDictionary<string, (Upstream Upstream, PublishedRoute[] Routes)> _services = [];
    private readonly ConcurrentDictionary<(int Port, string Host), Route[]> _sites = [];

    public int MaxConnections { get; set; }

    public IEnumerable<string> Keys => _services.Keys;

    public IEnumerable<int> Ports => _sites.Select(site => site.Key.Port).Distinct();

    public IEnumerable<ServiceTraffic> Traffic() =>
        _services.Where(one => one.Value.Upstream.Counters.IsUsed).Select(one => one.Value.Upstream.Counters.Read(one.Key));

    /// <summary>Replaces or removes a row. Returns whether its published routes have changed.</summary>
    public bool Set(string key, RouteEntry? entry)
    {
        var (upstream, before) = _services.GetValueOrDefault(key, (new(), []));
        var after = entry?.Routes ?? [];
        if (RouteEntry.IsService(key)) upstream.Update(entry?.Tasks ?? []);
        if (entry is null) _services.TryRemove(key, out _);
        else _services[key] = (upstream, after);
        if (before.SequenceEqual(after)) return false;

        foreach (var site in before.Concat(after).Select(route => (route.Port, route.Host)).Distinct())
        {
            Route[] routes =
            [
                .. _sites.GetValueOrDefault(site, []).Where(route => route.Upstream != upstream)
                    .Concat(after.Where(route => (route.Port, route.Host) == site).Select(route => new Route(route, upstream)))
                    .OrderByDescending(route => (route.Published.Path.Length, route.Published.Since)),
            ];
            if (routes is []) _sites.TryRemove(site, out _);
            else _sites[site] = routes;
        }

        return true;
    }

    public Upstream? Find(string service) => _services.GetValueOrDefault(service).Upstream;

    public Route? FindTcp(int port) =>
        _sites.GetValueOrDefault((port, "")) is [{ Published.Protocol: RouteProtocol.Tcp } route, ..] ? route : null;

    public Route? FindHttp(int port, string host, string path)
    {
        foreach (var route in Site(port, host))
        {
            if (route.Published.Protocol != RouteProtocol.Tcp && route.Matches(path)) return route;
        }

        return null;
    }

    public SslStreamCertificateContext? FindCertificate(int port, string host) =>
        Array.FindLast(Site(port, host), route => route.Published.Tls?.Pem is not null)?.Certificate;

    /// <summary>Only the most specific host counts, so its requests and cookies never fall through to another team's service.</summary>
    private Route[] Site(int port, string host)
    {
        host = host.TrimEnd('.').ToLowerInvariant();
        return _sites.TryGetValue((port, host), out var routes)
            || (host.IndexOf('.') is > 0 and var dot && _sites.TryGetValue((port, string.Concat("*", host.AsSpan(dot))), out routes))
            || _sites.TryGetValue((port, ""), out routes) ? routes : [];
    }
}
