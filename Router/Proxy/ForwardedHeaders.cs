using System.Net;
using MesosOrleans.Router.Network;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace MesosOrleans.Router.Proxy;

/// <summary>Who has sent a request, as the first trusted proxy has seen it.</summary>
internal readonly record struct RequestOrigin(IPAddress Client, bool IsHttps, bool IsThroughProxy);

/// <summary>Applications believe these headers, so only the router and the trusted proxies may set them.</summary>
internal static class ForwardedHeaders
{
    public const string For = "X-Forwarded-For", Host = "X-Forwarded-Host", Proto = "X-Forwarded-Proto", Prefix = "X-Forwarded-Prefix";

    private const string Family = "X-Forwarded-";

    private static readonly string[] Others =
    [
        "Forwarded", "Forwarded-For", "X-Forwarded", "X-Original-Forwarded-For", "X-Real-IP", "X-Scheme", "X-Url-Scheme", "Front-End-Https",
    ];

    public static RequestOrigin OriginOf(IHeaderDictionary headers, ClientConnection connection, TrustedProxies proxies)
    {
        var client = connection.Source.Address;
        if (!proxies.Contains(client)) return new(client, connection.IsTls, IsThroughProxy: false);

        // Each proxy appends its peer, so everything before the first stranger from the right is that stranger's own claim.
        foreach (var entry in Enumerable.Reverse(Entries(headers[For])))
        {
            if (!IPEndPoint.TryParse(entry, out var hop)) break;

            client = Sockets.Unmapped(hop.Address);
            if (!proxies.Contains(client)) break;
        }

        var isHttps = Entries(headers[Proto]) is [.., var scheme] ? scheme.ToLowerInvariant() is "https" or "wss" : connection.IsTls;
        return new(client, isHttps, IsThroughProxy: true);
    }

    /// <summary>Replaces the request's forwarded headers with true ones.</summary>
    public static void Rewrite(IHeaderDictionary headers, RequestOrigin origin)
    {
        List<string>? forged = null;
        foreach (var (name, _) in headers)
        {
            var isTrueSpelling = name.StartsWith(Family, StringComparison.OrdinalIgnoreCase) && Canonical(name) == name;
            if ((origin.IsThroughProxy && isTrueSpelling) || !IsForwarded(name)) continue;

            forged ??= [];
            forged.Add(name);
        }

        foreach (var name in forged ?? []) headers.Remove(name);
        headers[For] = origin.Client.ToString();
        headers[Proto] = origin.IsHttps ? "https" : "http";
        if (!headers.ContainsKey(Host)) headers[Host] = headers.Host;
    }

    private static string[] Entries(StringValues list) =>
        list.ToString().Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static bool IsForwarded(string name)
    {
        if (name is not ['X' or 'x' or 'F' or 'f', ..]) return false;

        var canonical = Canonical(name);
        return canonical.StartsWith(Family, StringComparison.OrdinalIgnoreCase)
            || Others.Contains(canonical, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>CGI and its heirs turn every punctuation mark into an underscore, so X_Forwarded.For is the same header there.</summary>
    private static string Canonical(string name) => string.Concat(name.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'));
}
