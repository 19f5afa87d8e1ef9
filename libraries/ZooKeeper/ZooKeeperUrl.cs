using System.Net;

namespace MesosOrleans.ZooKeeper;

/// <summary><c>zk://[USER:PASSWORD@]HOST:PORT[,HOST:PORT…]/PATH</c>. Messages and <see cref="ToString"/> hide the password.</summary>
internal sealed record ZooKeeperUrl(IReadOnlyList<DnsEndPoint> Servers, string Path, string? Login)
{
    public const string Scheme = "zk://";

    public const string Expected = "zk://[USER:PASSWORD@]HOST:PORT[,HOST:PORT...]/PATH, for example zk://10.0.0.1:2181/mesos";

    private const int DefaultPort = 2181;

    /// <exception cref="FormatException">The text is not such a URL.</exception>
    public static ZooKeeperUrl Parse(string text)
    {
        text = text.Trim();
        var at = text.LastIndexOf('@');
        var rest = text[(at + 1)..];
        FormatException Bad(string why) => new($"'{(at < 0 ? text : "***@" + rest)}' {why}: expected {Expected}");

        if (!text.StartsWith(Scheme, StringComparison.Ordinal))
        {
            throw Bad("is not a ZooKeeper URL");
        }

        var login = at < 0 ? null : text[Scheme.Length..at];
        if (login is not null && login.IndexOf(':', StringComparison.Ordinal) <= 0)
        {
            throw Bad("lacks a user or a password");
        }

        var parts = (at < 0 ? rest[Scheme.Length..] : rest).TrimEnd('/').Split('/');
        if (parts.Length == 1 || parts.Skip(1).Any(part => part is "" or "." or ".." || part.Any(char.IsControl)))
        {
            throw Bad("has no valid path");
        }

        var servers = parts[0].Split(',', StringSplitOptions.TrimEntries).Select(server =>
            Uri.TryCreate(Scheme + server, UriKind.Absolute, out var uri) && uri is { Host: not "", Port: not 0, Query: "", Fragment: "" }
                ? new DnsEndPoint(uri.Host, uri.Port < 0 ? DefaultPort : uri.Port)
                : throw Bad($"has the invalid server '{server}'"));
        return new ZooKeeperUrl([.. servers], "/" + string.Join('/', parts[1..]), login);
    }

    public override string ToString() =>
        $"{Scheme}{(Login is null ? "" : "***@")}{string.Join(',', Servers.Select(server => $"{server.Host}:{server.Port}"))}{Path}";
}
