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
            var evicted = group.Evicted.RemoveAll(key =>
                table.Survey.ById.GetValueOrDefault(key.Agent)?.Presence != AgentPresence.Awaited
                && !members.Any(member => member.Key == key && (member.Task.IsEnding || age < KillMemory)));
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

        var held = agent.Tasks.Where(task => !task.Labels.IsEmpty).Select(task => (Task: task, Obstacle: Take(new(agent, task), force)))
            .Where(pair => pair.Obstacle is not null).ToList();
        // Killing a sidecar would end its whole task group.
        var free = agent.Tasks.Where(task => !held.Any(other => other.Task == task || (task is { Labels.IsEmpty: true, Executor: not null }
            && (task.Framework, task.Executor) == (other.Task.Framework, other.Task.Executor)))).ToList();
        if (free.Count > 0)
        {
            Evictions.Add(new(agent.Id(), [.. free.Select(task => (task.Framework, task.Id))], drain));
        }

        return held is [var first, ..] ? $"waiting for task {first.Task.Id} of framework {first.Task.Framework}: {first.Obstacle}"
            : free is [var ending, ..] ? $"waiting for task {ending.Id} of framework {ending.Framework} to end"
            : agent.TaskCount > 0 ? "waiting for its tasks to end"
            : null;
    }

    private string? Take(Member member, bool force)
    {
        var (framework, name) = (member.Task.Framework, member.Labels.Group);
        var stored = Disrupted.FirstOrDefault(group => group.Framework == framework && group.Name == name);
        var evicted = stored?.Evicted ?? [];
        if (member.Task.IsEnding || evicted.Contains(member.Key))
        {
            return null;
        }

        var members = _groups[(framework, name)].ExceptBy(evicted, other => other.Key).ToList();
        var declared = members.Max(other => other.Labels.Size);
        var size = declared ?? Math.Max(stored?.Size ?? 0, members.Count);
        var allowed = members.Min(other => other.Labels.MaxUnavailable.Of(size));
        var available = members.Count(other => other.IsAvailable);
        var obstacle = member.Labels.Error
            ?? (declared is null && stored is null && _awaited is not null
                ? $"the size of group '{name}' is unknown until agent {_awaited.Id()} is back"
                : member.IsAvailable && available <= size - allowed
                ? $"{available} of the {size} tasks of group '{name}' are healthy, and {allowed} may be down"
                : null);
        if (obstacle is not null && !force)
        {
            return obstacle;
        }

        Disrupted = Disrupted.RemoveAll(group => group == stored).Add(new()
        {
            Framework = framework,
            Name = name,
            Size = declared ?? Math.Max(stored?.Size ?? 0, members.Count(other => !other.Task.IsEnding)),
            Evicted = evicted.Add(member.Key),
            EvictedAt = table.Now,
        });
        return null;
    }

    private sealed record Member(InspectedAgent Agent, InspectedTask Task)
    {
        public DisruptionLabels Labels { get; } = DisruptionLabels.Read(Task.Labels);

        public (SlaveId, TaskId) Key => (Agent.Id(), Task.Id);

        public bool IsAvailable => Agent.IsConnected() && Task is { IsHealthy: true, IsEnding: false };
    }
}
