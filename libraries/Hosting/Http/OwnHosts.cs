using System.Net;

namespace MesosOrleans.Http;

/// <summary>
/// The values of <c>Host</c> at which a program on loopback answers. A site can point a name of its own at 127.0.0.1 (DNS rebinding), and
/// its page then has the same origin as the program. The port does not count, so that a tunnel may use any.
/// </summary>
/// <param name="names">Further names and addresses of the program.</param>
internal sealed class OwnHosts(IEnumerable<string> names)
{
    private const string Localhost = "localhost";

    private readonly HashSet<string> _names = new(names.Append(Localhost).Select(Normalize), StringComparer.OrdinalIgnoreCase);

    /// <param name="host">Without its port. It is empty only for old clients, never for a browser.</param>
    public bool Contains(string host)
    {
        if (host.Length == 0) return true;

        var name = Normalize(host);
        // No site can own a name below localhost (RFC 6761).
        if (_names.Contains(name) || name.EndsWith("." + Localhost, StringComparison.OrdinalIgnoreCase)) return true;

        // 0.0.0.0 leads to loopback too, but browsers do not protect it as they protect loopback.
        return IPAddress.TryParse(name, out var address) && IPAddress.IsLoopback(address);
    }

    private static string Normalize(string host) => host.Trim('[', ']').TrimEnd('.');
}
