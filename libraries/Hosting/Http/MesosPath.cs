using System.Collections.Frozen;

namespace MesosOrleans.Http;

/// <summary>
/// Where a path of Mesos leads (libprocess 0.19, process.cpp:3337): <c>/actor/route/ignored…</c>, and a path whose first part is no
/// actor belongs to the one that the process is there for, so that <c>/state.json</c> is <c>/master/state.json</c>. Of the APIs of Mesos 1.x the longest route that there is counts, as there.
/// </summary>
public sealed class MesosPath
{
    // What follows it is read, not ignored: /help/master/health.
    private const string Help = "help";
    private const string Api = "api";

    // An actor of its own until 1.0, and below the slave since.
    private const string Monitor = "monitor";

    // /api/v1 is the operators'; whatever else follows it is ignored.
    private static readonly string[] Apis = ["scheduler", "executor"];

    private static readonly string[] Everywhere = ["metrics", "files", "system", "logging", "profiler", "__processes__", Help];

    private readonly string _delegate;
    private readonly string[] _whole;

    // Asked once for each task update: where they lead is not worked out again each time.
    private readonly FrozenDictionary<string, string> _apis;

    private MesosPath(string @delegate, string[] whole, params string[] others)
    {
        (_delegate, _whole) = (@delegate, whole);
        Actors = [@delegate, .. others, .. Everywhere];
        _apis = Apis.ToFrozenDictionary(static api => $"/api/v1/{api}", api => $"/{@delegate}/api/v1/{api}");
    }

    /// <summary>Of a master. Mesos knows nothing of the web UI, of which every path is read whole.</summary>
    public static MesosPath Master { get; } = new("master", ["ui", "dashboard", "_framework", "_blazor", "_content"], "registrar(1)");

    /// <summary>Of a slave.</summary>
    public static MesosPath Slave { get; } = new("slave(1)", [], Monitor);

    /// <summary>The first parts of the paths that there are.</summary>
    public IReadOnlyList<string> Actors { get; }

    /// <summary>The route in its one form, without what Mesos ignores; null if the path tries to leave its root (404).</summary>
    /// <param name="raw">As the client sent it, perhaps with a query, so that dots that the server resolved are seen.</param>
    /// <param name="decoded">The path as the server reads it.</param>
    public string? Route(string raw, string decoded)
    {
        ArgumentNullException.ThrowIfNull(raw);
        ArgumentNullException.ThrowIfNull(decoded);
        if (_apis.TryGetValue(raw, out var known) && raw == decoded)
            return known;

        var query = raw.IndexOf('?', StringComparison.Ordinal);
        var path = query < 0 ? raw : raw[..query];
        if (Leaves(path) || Leaves(Uri.UnescapeDataString(path)) || Leaves(decoded))
            return null;

        var parts = decoded.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length > 0 && _whole.Contains(parts[0]))
            return decoded;
        // Marathon's API. Its IDs have slashes, which clients may also escape.
        if (this == Master && parts is ["v2", ..] or ["ping"])
            return "/" + string.Join('/', decoded.Split(["/", "%2F", "%2f"], StringSplitOptions.RemoveEmptyEntries));
        if (parts.Length == 0 || !Actors.Contains(parts[0]))
            parts = [_delegate, .. parts];
        if (parts is [_, Monitor, _, ..] && parts[0] == _delegate)
            parts = parts[1..];
        return "/" + string.Join('/', parts.Take(parts switch
        {
            [Help, ..] => parts.Length,
            [_, "containerizer", "debug", ..] => 3,
            [_, Api, _, var api, ..] when Apis.Contains(api) => 4,
            [_, Api, ..] => 3,
            ["master", "maintenance" or "machine" or "machines", ..] => 3,
            _ => 2,
        }));
    }

    private static bool Leaves(string path) => path.Contains("/..", StringComparison.Ordinal);
}
