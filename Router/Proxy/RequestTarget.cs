namespace MesosOrleans.Router.Proxy;

/// <summary>Derives the copy's target from the client's own text. Nothing is decoded, because <c>%2F</c> and <c>/</c> differ.</summary>
internal static class RequestTarget
{
    /// <summary>Whether it can stand in a request line. HTTP/2 can carry more.</summary>
    public static bool IsValid(string target) => !target.AsSpan().ContainsAnyExceptInRange('!', '~');

    /// <summary>Cuts the scheme and host off a target in absolute form.</summary>
    public static string InOriginForm(string target)
    {
        var schemeEnd = target.StartsWith('/') ? -1 : target.IndexOf("://", StringComparison.Ordinal);
        if (schemeEnd < 0) return target;

        var start = target.IndexOfAny(['/', '?'], schemeEnd + "://".Length);
        if (start < 0) return "/";

        return target[start] == '?' ? "/" + target[start..] : target[start..];
    }

    /// <summary>Some servers end a path at '#', and follow dot segments next to %2F, a backslash or a semicolon.</summary>
    public static bool MayLeave(string prefix, string target)
    {
        if (prefix == "/" || !target.AsSpan().ContainsAny("%\\;#")) return false;

        var path = target.Split('?', 2)[0];
        if (path.Contains('#')) return true;

        var sent = Below(prefix, path, strips: false);
        var decodedTwice = Uri.UnescapeDataString(Uri.UnescapeDataString(sent));
        return decodedTwice.Split('/', '\\', ';').Contains("..");
    }

    /// <summary>A prefix was matched without the dot segments, so its copy must not see them either.</summary>
    public static string Below(string prefix, string target, bool strips)
    {
        if (prefix == "/") return target;

        var queryAt = target.IndexOf('?');
        var path = queryAt < 0 ? target : target[..queryAt];
        var segments = WithoutDotSegments(path.Split('/')[1..]);
        var stripped = strips ? prefix.AsSpan().Count('/') : 0;
        return "/" + string.Join('/', segments.Skip(stripped)) + target[path.Length..];
    }

    /// <summary>RFC 3986, section 5.2.4.</summary>
    private static List<string> WithoutDotSegments(string[] segments)
    {
        List<string> kept = [];
        foreach (var (index, segment) in segments.Index())
        {
            var plain = segment.Replace("%2e", ".", StringComparison.OrdinalIgnoreCase);
            if (plain == ".." && kept.Count > 0) kept.RemoveAt(kept.Count - 1);

            if (plain is not ("." or "..")) kept.Add(segment);
            else if (index == segments.Length - 1) kept.Add("");
        }

        return kept;
    }
}
