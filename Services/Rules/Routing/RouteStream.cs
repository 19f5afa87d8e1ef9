using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>
/// The keys that one reader has yet to get. It holds no values, so many changes of a row cost a slow reader one update. A key stays until
/// the reader names the cursor of the update that carried it.
/// </summary>
internal sealed class RouteStream(Guid id)
{
    private const int MaxUpdateChars = 1 << 20;

    private readonly Dictionary<string, DateTimeOffset> _changed = [], _sent = [];
    private RouteCursor _cursor = new(id, 0);
    private string[]? _retained;

    public Guid Id => id;

    public bool HasBegun { get; private set; }

    public bool IsBehind => _retained is not null || _changed.Count + _sent.Count > 0;

    public void Begin(IEnumerable<string> keys, DateTimeOffset now, IEnumerable<string>? unknown = null)
    {
        foreach (var key in keys) Add(key, now);
        (HasBegun, _retained) = (true, [.. _changed.Keys, .. unknown ?? []]);
    }

    public void Add(string key, DateTimeOffset now) => _changed.TryAdd(key, now);

    public bool Awaits(string key) => !HasBegun || _changed.ContainsKey(key) || _sent.ContainsKey(key);

    public IEnumerable<string> WaitingSince(DateTimeOffset time) =>
        _changed.Concat(_sent).Where(one => one.Value <= time).Select(one => one.Key);

    public RouteUpdate? Next(RouteCursor applied, Func<string, string?> rowOf)
    {
        if (applied == _cursor) _retained = null;
        foreach (var (key, since) in applied == _cursor ? [] : _sent) _changed[key] = since;
        _sent.Clear();
        if (!IsBehind) return null;

        var (rows, chars) = (new Dictionary<string, string?>(), 0);
        foreach (var (key, since) in _changed.OrderBy(one => one.Value).TakeWhile(_ => chars < MaxUpdateChars))
        {
            (rows[key], _sent[key]) = (rowOf(key), since);
            chars += key.Length + (rows[key]?.Length ?? 0);
            _changed.Remove(key);
        }

        return new(_cursor = _cursor with { Version = _cursor.Version + 1 }, rows, _retained);
    }
}
