using MesosOrleans.Connection;

namespace MesosOrleans.Http;

/// <summary>
/// Tells requests that a page of another site has made a browser send, which shows by itself who its user is. Browsers say so in <c>Origin</c> and (to loopback and over TLS) in <c>Sec-Fetch-Site</c>; programs
/// that are no browsers send neither.
/// </summary>
public static class ForeignPage
{
    /// <param name="host">What the request says it was sent to: <c>Host</c>.</param>
    /// <param name="origin"><c>Origin</c>; null if it is missing.</param>
    /// <param name="site"><c>Sec-Fetch-Site</c>; null if it is missing.</param>
    /// <param name="mode"><c>Sec-Fetch-Mode</c>; null if it is missing.</param>
    /// <param name="changes">Whether it changes something: then a link on another page counts too, which may lead to what can only be read.</param>
    public static bool Sent(string? host, string? origin, string? site, string? mode, bool changes) =>
        (origin is not null && (!Uri.TryCreate(origin, UriKind.Absolute, out var from) || from.Authority != HostNames.AsSent(host ?? "")))
        || (site is "cross-site" or "same-site" && (changes || mode != "navigate"));
}
