using MesosOrleans.Cli.Cluster;

namespace MesosOrleans.Cli.Live;

/// <summary>
/// Turns successive states of a cluster into events. After a failover, a state lacks each agent and its tasks until the agent has
/// registered again. Neither their absence nor their unchanged return is an event.
/// </summary>
internal sealed class ClusterWatch(StateDocument first)
{
    /// <summary>A task of a registered agent can be missing for a moment too, while its framework recovers.</summary>
    private static readonly TimeSpan ShortAbsence = TimeSpan.FromMinutes(1);

    /// <summary>The last states of the tasks that may return, by the ID of their events.</summary>
    private readonly Dictionary<string, (string State, DateTimeOffset Until)> _absentTasks = [];

    private StateDocument _known = first;

    public bool LacksAgents(StateDocument state) => FindAbsent(state).Any();

    /// <param name="state">The next state.</param>
    /// <param name="members">The IDs of the agents that still belong to the cluster. They matter only if the state lacks some.</param>
    /// <param name="now">The time of the events.</param>
    public List<ClusterEvent> Advance(StateDocument state, IReadOnlySet<string> members, DateTimeOffset now)
    {
        var awaited = FindAbsent(state).Where(agent => members.Contains(agent.Id)).ToList();
        var next = state with { Slaves = [.. state.Slaves, .. awaited] };
        RememberAbsentTasks(next, [.. awaited.Select(agent => agent.Id)], now);

        List<ClusterEvent> events = [];
        foreach (var change in ClusterChanges.Between(_known, next, now))
        {
            var isReturn = _absentTasks.Remove(change.Id, out var former) && former.State == change.Change;
            if (!isReturn)
            {
                events.Add(change);
            }
        }

        _known = next;
        return events;
    }

    private IEnumerable<SlaveEntry> FindAbsent(StateDocument state) =>
        _known.Slaves.ExceptBy(state.Slaves.Select(agent => agent.Id), agent => agent.Id);

    private void RememberAbsentTasks(StateDocument next, HashSet<string> awaitedAgents, DateTimeOffset now)
    {
        foreach (var (id, _) in _absentTasks.Where(task => task.Value.Until < now).ToList())
        {
            _absentTasks.Remove(id);
        }

        foreach (var task in ClusterChanges.TasksOf(next).RemovedSince(ClusterChanges.TasksOf(_known)))
        {
            var until = awaitedAgents.Contains(task.Task.SlaveId) ? DateTimeOffset.MaxValue : now + ShortAbsence;
            _absentTasks[ClusterChanges.IdOf(task)] = (task.Task.State, until);
        }
    }
}
