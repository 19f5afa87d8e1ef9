namespace MesosOrleans.Services;

/// <summary>Orders the services of a change, so that each comes after all changed services that it depends on, directly or not.</summary>
internal sealed class DependencyOrder(
    Func<string, IEnumerable<string>> dependenciesOf, Func<string, bool> isChanged, Func<string, string> nameOf)
{
    private const int DepthMax = 100;

    /// <summary>A dependency on a group stands for one on each of its services, so two large groups make millions.</summary>
    private const int EdgesMax = 250_000;

    private readonly Dictionary<string, int> _levels = [];
    private readonly List<string> _path = [];
    private int _edges;

    public string? Error { get; private set; }

    public int LevelOf(string id)
    {
        Error ??= _path.Count > 0 && ++_edges > EdgesMax
            ? $"The change has more than {EdgesMax} dependencies between services. Depend on single services instead of groups."
            : null;
        if (_levels.TryGetValue(id, out var level) || Error is not null)
        {
            return level;
        }

        Error = _path.IndexOf(id) is >= 0 and var start
            ? $"The dependencies form a cycle: {string.Join(" -> ", _path[start..].Append(id).Select(nameOf))}."
            : _path.Count > DepthMax ? $"The dependencies of {nameOf(_path[0])} are more than {DepthMax} deep."
            : null;
        _path.Add(id);
        level = dependenciesOf(id).TakeWhile(_ => Error is null)
            .Select(other => LevelOf(other) + (isChanged(other) ? 1 : 0)).DefaultIfEmpty().Max();
        _path.RemoveAt(_path.Count - 1);
        return _levels[id] = level;
    }
}
