using System.Buffers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace MesosOrleans.Router.Proxy;

/// <summary>The headers that concern one connection only (RFC 9110, section 7.6.1).</summary>
internal static class HopByHop
{
    private static readonly HashSet<string> Always = new(StringComparer.OrdinalIgnoreCase)
    {
        "Connection", "Keep-Alive", "Proxy-Connection", "TE", "Transfer-Encoding", "Upgrade", "HTTP2-Settings",
    };

    /// <summary>A peer must not change a message's framing or destination by naming these in <c>Connection</c>.</summary>
    private static readonly HashSet<string> Protected = new(StringComparer.OrdinalIgnoreCase) { "Host", "Content-Length" };

    private static readonly SearchValues<char> TokenChars =
        SearchValues.Create("!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    public static bool Contains(string name) => Always.Contains(name);

    public static bool IsProtected(string name) => Protected.Contains(name);

    public static bool IsToken(ReadOnlySpan<char> name) => !name.IsEmpty && !name.ContainsAnyExcept(TokenChars);

    public static bool Lists(ReadOnlySpan<char> list, string token)
    {
        foreach (var part in list.Split(','))
        {
            if (list[part].Trim().Equals(token, StringComparison.OrdinalIgnoreCase)) return true;
        }

        return false;
    }

    /// <summary>Removes the further headers that a <c>Connection</c> header names.</summary>
    public static void RemoveNamed(IHeaderDictionary headers, StringValues connection)
    {
        if (connection.Count == 0 || connection == "keep-alive" || connection == "close") return;

        foreach (var name in connection.ToString().Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (!Protected.Contains(name) && !Always.Contains(name)) headers.Remove(name);
        }
    }
}
