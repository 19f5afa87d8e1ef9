namespace MesosOrleans.Routing;

/// <summary>The routes of one row may share a certificate. Only the first of them then carries its text.</summary>
public static class SharedCertificates
{
    public static PublishedRoute[] OmitRepeats(IEnumerable<PublishedRoute> routes)
    {
        HashSet<string> sent = [];
        List<PublishedRoute> result = [];
        foreach (var route in routes)
        {
            var isRepeat = route.Tls is not null && !sent.Add(route.Tls.Secret);
            result.Add(isRepeat ? route with { Tls = route.Tls! with { Pem = null } } : route);
        }

        return [.. result];
    }

    public static PublishedRoute[] Restore(PublishedRoute[] routes)
    {
        var certificates = routes.Select(route => route.Tls).OfType<RouteCertificate>();
        var first = certificates.DistinctBy(one => one.Secret).ToDictionary(one => one.Secret);
        return Array.ConvertAll(routes, route => route.Tls is null ? route : route with { Tls = first[route.Tls.Secret] });
    }
}
