using System.Collections.Concurrent;
using System.Net.Security;

namespace MesosOrleans.Router.Table;

/// <summary>
/// Finds the service for a port, host and path. One thread changes it while others read. A change touches only its own service, whereas
/// YARP's configuration would rebuild all routes.
/// </summary>
internal sealed class RouteTable
{
    private readonly ConcurrentDictionary<string, (Upstream Upstream, Route[] Routes)> _services = [];
    private readonly ConcurrentDictionary<SiteKey, Route[]> _sites = [];

    public IEnumerable<(int Port, bool IsUdp)> Ports => _sites.Select(site => (site.Key.Port, site.Key.IsUdp)).Distinct();

    public MissedRoutes Misses => field ??= new(this);

    public IEnumerable<Route> RoutesOn(int port) =>
        _sites.Where(site => site.Key.Port == port && !site.Key.IsUdp).SelectMany(site => site.Value);

    public IEnumerable<ServiceTraffic> Traffic() =>
        from service in _services
        let counters = service.Value.Upstream.Counters
        where counters.IsUsed || counters.Streak.HasFailures
        select counters.Read(service.Key);

    /// <summary>Replaces or removes a service's row. Returns whether its published routes have changed.</summary>
    public bool Set(string key, RouteEntry? entry, LocalView view)
    {
        var (upstream, before) = _services.GetValueOrDefault(key, (new(key), []));
        var published = SharedCertificates.Restore(entry?.Routes ?? []);
        var local = entry is null ? null : view.Of(entry);
        upstream.Update(local?.Tasks ?? [], published, hasOthers: !ReferenceEquals(local, entry));

        var isSame = before.Select(route => route.Published).SequenceEqual(published);
        var after = isSame ? before : Array.ConvertAll(published, route => new Route(route, upstream));
        foreach (var route in after) route.Balancer = upstream.BalancerOf(route.Published);
        if (entry is null) _services.TryRemove(key, out _);
        else _services[key] = (upstream, after);
        if (isSame) return false;

        foreach (var site in before.Concat(after).Select(SiteKey.Of).Distinct())
        {
            var ofOthers = _sites.GetValueOrDefault(site, []).Where(route => route.Upstream != upstream);
            var all = ofOthers.Concat(after.Where(route => SiteKey.Of(route) == site));
            Route[] routes = [.. all.OrderByDescending(route => (route.Published.Path.Length, route.Published.Since))];
            if (routes is []) _sites.TryRemove(site, out _);
            else _sites[site] = routes;
        }

        return true;
    }

    public Upstream? Find(string service) => _services.GetValueOrDefault(service).Upstream;

    public Route? FindTcp(int port) =>
        _sites.GetValueOrDefault(new(port, "")) is [{ Published.Protocol: RouteProtocol.Tcp } route, ..] ? route : null;

    public Route? FindUdp(int port) => _sites.GetValueOrDefault(new(port, "", IsUdp: true))?[0];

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

    public string? FindAcmeThumbprint(int port, string host) =>
        Array.Find(Site(port, host), route => route.Published.AcmeThumbprint is not null)?.Published.AcmeThumbprint;

    /// <summary>Only the most specific host counts, so its requests and cookies never fall through to another team's service.</summary>
    private Route[] Site(int port, string host)
    {
        host = host.TrimEnd('.').ToLowerInvariant();
        if (_sites.TryGetValue(new(port, host), out var exact)) return exact;

        var dot = host.IndexOf('.');
        if (dot > 0 && _sites.TryGetValue(new(port, string.Concat("*", host.AsSpan(dot))), out var wildcard)) return wildcard;

        return _sites.GetValueOrDefault(new(port, ""), []);
    }

    private readonly record struct SiteKey(int Port, string Host, bool IsUdp = false)
    {
        public static SiteKey Of(Route route) =>
            new(route.Published.Port, route.Published.Host, route.Published.Protocol == RouteProtocol.Udp);
    }
}
