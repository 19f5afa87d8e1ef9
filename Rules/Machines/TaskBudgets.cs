using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;

namespace MesosOrleans.Machines;

/// <summary>
/// Decides during one round which tasks drains may kill. An eviction enters the ledger first, together with the size of the task's group,
/// so the group counts as short until a replacement is healthy, also after a failover.
/// </summary>
internal sealed class TaskBudgets(MachineTable table)
{
    /// <summary>A group that has not regained its size by then is taken to have been scaled down.</summary>
    private static readonly TimeSpan SizeMemory = TimeSpan.FromDays(1);

    /// <summary>A task that is not ending by then never got its kill, because its drain was called off.</summary>
    private static readonly TimeSpan KillMemory = TimeSpan.FromMinutes(10);

    private readonly InspectedAgent? _awaited = table.Awaited;

    private readonly ILookup<(FrameworkId, string), Member> _groups = table.Survey.Agents
        .SelectMany(agent => agent.Tasks.Where(task => !task.Labels.IsEmpty), (agent, task) => new Member(agent, task))
        .ToLookup(member => (member.Task.Framework, member.Labels.Group));

    private readonly Dictionary<(FrameworkId, string), Tally> _tallies = [];

    public List<Eviction> Evictions { get; } = [];

    private ImmutableArray<DisruptedGroup> Disrupted
    {
        get => table.State.Ledger.Groups;
        set => table.Put(table.State.Ledger with { Groups = value });
    }

    /// <summary>Forgets evicted tasks that have ended, and groups that have recovered.</summary>
    public void Settle()
    {
        foreach (var group in Disrupted)
        {
            var members = _groups[(group.Framework, group.Name)].ToList();
            var age = table.Now - group.EvictedAt;
            var lingering = members.Where(member => member.Task.IsEnding || age < KillMemory).Select(member => member.Key).ToHashSet();
            var evicted = group.Evicted.RemoveAll(key =>
                !lingering.Contains(key) && table.Survey.ById.GetValueOrDefault(key.Agent)?.Presence != AgentPresence.Awaited);
            if (evicted.IsEmpty && (members.Count(member => member.IsAvailable) >= group.Size || age > SizeMemory))
            {
                Disrupted = Disrupted.Remove(group);
            }
            else if (evicted.Length < group.Evicted.Length)
            {
                Disrupted = Disrupted.Replace(group, group with { Evicted = evicted });
            }
        }
    }

    /// <summary>Evicts what the budgets allow. Returns what the agent waits for, or null if it has no tasks.</summary>
    public string? Drain(InspectedAgent agent, SlaveDrain drain, bool force)
    {
        if (!agent.IsConnected())
        {
            return agent is { Presence: AgentPresence.Disconnected, TaskCount: 0 }
                ? null
                : $"waiting for agent {agent.Id()}, which is not connected";
        }

        var members = agent.Tasks.Where(task => !task.Labels.IsEmpty).Select(task => new Member(agent, task)).ToList();
        var held = new List<(InspectedTask Task, string Obstacle)>();
        foreach (var executor in members.GroupBy(one => (one.Task.Framework, one.Task.Executor, one.Task.Executor is null ? one : null)))
        {
            // Killing one task can end the executor's others, so their groups must have room too.
            var blocked = executor.Where(member => !force && Obstacle(member) is not null).ToList();
            foreach (var member in executor)
            {
                var other = blocked.Find(one => one.Labels.Group != member.Labels.Group);
                if ((other is null ? Take(member, force) : Obstacle(other)) is { } obstacle)
                {
                    held.Add((member.Task, obstacle));
                }
            }
        }

        // Killing a sidecar would end its whole task group.
        var free = agent.Tasks.Where(task => !held.Any(other => other.Task == task || (task is { Labels.IsEmpty: true, Executor: not null }
            && (task.Framework, task.Executor) == (other.Task.Framework, other.Task.Executor)))).ToList();
        if (free.Count > 0)
        {
            Evictions.Add(new(agent.Id(), [.. free.Select(task => (task.Framework, task.Id))], drain));
        }

        return held is [var first, ..] ? $"{TaskMentions.WaitingFor(first.Task)}: {first.Obstacle}"
            : free is [var ending, ..] ? $"{TaskMentions.WaitingFor(ending)} to end"
            : agent.TaskCount > 0 ? "waiting for its tasks to end"
            : null;
    }

    private Tally TallyOf(Member member)
    {
        var key = (member.Task.Framework, member.Labels.Group);
        return _tallies.TryGetValue(key, out var tally)
            ? tally
            : _tallies[key] = new(_groups[key], Disrupted.FirstOrDefault(group => (group.Framework, group.Name) == key));
    }

    private bool IsGoing(Member member) => member.Task.IsEnding || TallyOf(member).Evicted.Contains(member.Key);

    private string? Obstacle(Member member)
    {
        var (name, tally) = (member.Labels.Group, TallyOf(member));
        if (!IsGoing(member) && name.StartsWith(VolumeHelper.GroupPrefix, StringComparison.Ordinal)) return "it is copying a volume";

        return IsGoing(member) ? null : member.Labels.Error
            ?? (tally.IsSizeCounted && _awaited is not null ? $"the size of group '{name}' is unknown until agent {_awaited.Id()} is back"
                : !member.IsAvailable || tally.Available > tally.Size - tally.Allowed ? null
                : tally.Allowed == 0 ? $"waiting for the scheduler of group '{name}' to move or stop its task"
                : $"{tally.Available} of the {tally.Size} tasks of group '{name}' are healthy, and {tally.Allowed} may be down");
    }

    private string? Take(Member member, bool force)
    {
        var obstacle = force ? null : Obstacle(member);
        if (obstacle is not null || IsGoing(member))
        {
            return obstacle;
        }

        var (name, key, tally) = (member.Labels.Group, (member.Task.Framework, member.Labels.Group), TallyOf(member));
        tally.Evict(member);
        Disrupted = Disrupted.RemoveAll(group => (group.Framework, group.Name) == key).Add(
            new() { Framework = key.Framework, Name = name, Size = tally.SizeToKeep, Evicted = [.. tally.Evicted], EvictedAt = table.Now });
        return null;
    }

    /// <summary>A group's counts. If its tasks' labels differ, the strictest apply.</summary>
    private sealed class Tally
    {
        public Tally(IEnumerable<Member> all, DisruptedGroup? stored)
        {
            Evicted = [.. stored?.Evicted ?? []];
            var members = all.ExceptBy(Evicted, member => member.Key).ToList();
            var declared = all.Max(member => member.Labels.Size);
            IsSizeCounted = declared is null && stored is null;
            Size = declared ?? Math.Max(stored?.Size ?? 0, members.Count);
            SizeToKeep = declared ?? Math.Max(stored?.Size ?? 0, members.Count(member => !member.Task.IsEnding));
            Allowed = all.Min(member => member.Labels.MaxUnavailable.Of(Size));
            Available = members.Count(member => member.IsAvailable);
        }

        public HashSet<(SlaveId, TaskId)> Evicted { get; }

        public bool IsSizeCounted { get; }

        public int Size { get; }

        /// <summary>Leaves out tasks that their framework is killing, which it may not replace.</summary>
        public int SizeToKeep { get; }

        public int Allowed { get; }

        public int Available { get; private set; }

        public void Evict(Member member)
        {
            Evicted.Add(member.Key);
            Available -= member.IsAvailable ? 1 : 0;
        }
    }

    private sealed record Member(InspectedAgent Agent, InspectedTask Task)
    {
        public DisruptionLabels Labels { get; } = DisruptionLabels.Read(Task.Labels);

        public (SlaveId, TaskId) Key => (Agent.Id(), Task.Id);

        public bool IsAvailable => Agent.IsConnected() && Task is { IsHealthy: true, IsEnding: false };
    }
}
