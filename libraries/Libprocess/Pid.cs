using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Libprocess;

/// <summary>The address of a libprocess actor, written <c>id@ip:port</c>. libprocess has IPv4 only.</summary>
public sealed record Pid(string Id, IPEndPoint Endpoint)
{
    private const int MaxLength = 256;

    public string? UnresolvedHost { get; private init; }

    /// <exception cref="FormatException">The text is not a PID.</exception>
    public static Pid Parse(string text) =>
        ParseOrNull(text) ?? throw new FormatException($"'{text}' is not a libprocess PID: expected ID@IPV4:PORT");

    /// <summary>Also returns null for libprocess's null PID, <c>@0.0.0.0:0</c>. Host names are not resolved.</summary>
    public static Pid? ParseOrNull(ReadOnlySpan<char> text)
    {
        var (at, colon) = (text.IndexOf('@'), text.LastIndexOf(':'));
        // The ID goes into request lines and logs, so it must be one printable path segment.
        if (at < 1 || colon < at || text.Length > MaxLength || text.ContainsAnyExceptInRange('!', '~') || text.ContainsAny("/?#%"))
        {
            return null;
        }

        var host = text[(at + 1)..colon];
        return host.Count('.') == 3 && IPAddress.TryParse(host, out var ip) && ip.AddressFamily == AddressFamily.InterNetwork
            && ushort.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port != 0
                ? new Pid(text[..at].ToString(), new IPEndPoint(ip, port))
                : null;
    }

    /// <summary>Also takes a host name. The result then has <see cref="UnresolvedHost"/>, and no address to connect to.</summary>
    public static Pid? ParseUnresolved(string text) => ParseOrNull(text)
        ?? (text.Split('@', ':') is [var id, var host, var port] && text[id.Length] == '@' && Uri.CheckHostName(host) == UriHostNameType.Dns
            && ParseOrNull($"{id}@{IPAddress.None}:{port}") is { } pid ? pid with { UnresolvedHost = host } : null);

    public override string ToString() => $"{Id}@{Endpoint}";
}
