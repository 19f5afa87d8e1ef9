using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>
/// The ends of a framework's tasks, oldest first, counted by team. Teams share the services' framework, and one team's crash loop must not
/// hide another's last logs.
/// </summary>
internal sealed class SharedHistory<T>
{
    private readonly Queue<(T End, Team Team)> _entries = new();
    private readonly Dictionary<(string? User, string? Role), Team> _teams = [];

    public int Count => _entries.Count;

    public IEnumerable<T> InOrder => _entries.Select(entry => entry.End);

    public void Add(T end, TaskSummary? task)
    {
        // A team may have any number of roles below its own.
        var key = (task?.User, task?.Role?.Split('/', 2)[0]);
        if (!_teams.TryGetValue(key, out var team))
        {
            team = new(key);
            _teams.Add(key, team);
        }

        team.Count++;
        _entries.Enqueue((end, team));
    }

    public void Clear()
    {
        _entries.Clear();
        _teams.Clear();
    }

    public T RemoveOldest()
    {
        var (end, team) = _entries.Dequeue();
        team.Count--;
        if (team.Count == 0) _teams.Remove(team.Key);

        return end;
    }

    /// <summary>Removes the oldest entry of the team that has the most. The other entries keep their order.</summary>
    public T RemoveOfLargestTeam()
    {
        var most = _teams.Values.Max(team => team.Count);
        var older = 0;
        while (_entries.Peek().Team.Count < most)
        {
            MoveFirstToEnd();
            older++;
        }

        var end = RemoveOldest();
        var newer = older == 0 ? 0 : _entries.Count - older;
        for (var moved = 0; moved < newer; moved++)
        {
            MoveFirstToEnd();
        }

        return end;
    }

    private void MoveFirstToEnd() => _entries.Enqueue(_entries.Dequeue());

    private sealed class Team((string? User, string? Role) key)
    {
        public (string? User, string? Role) Key => key;

        public int Count { get; set; }
    }
}
