using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>A stored hold with its timers. Those start anew after a failover, so the masters' downtime does not count.</summary>
internal sealed class HoldState(string agentId, AgentHold record, DateTimeOffset now)
{
    public string AgentId => agentId;

    public AgentHold Record { get; set; } = record;

    public DateTimeOffset CreatedAt => now;

    /// <summary>Null until the queue has worked it out.</summary>
    public DateTimeOffset? ExpiresAt { get; set; }

    /// <summary>Since when nothing has been in the way, or the agent has not answered. The hold is of no use if that lasts.</summary>
    public DateTimeOffset? IdleSince { get; set; }

    /// <summary>How many tasks must end by themselves first.</summary>
    public int Awaited { get; set; }

    /// <summary>One of those would be a victim if the work's role might preempt other teams.</summary>
    public bool LacksGrant { get; set; }

    /// <summary>The victims that were killed, until a survey no longer shows them.</summary>
    public HashSet<string> Dying { get; } = [];

    /// <summary>No further victim is taken before this time.</summary>
    public DateTimeOffset SettlesAt { get; set; }
}

/// <summary>The holds, of which each agent has at most one. A change through this class is written in the current turn.</summary>
internal sealed class HoldTable
{
    private readonly Dictionary<string, HoldState> _holds = [];

    public HoldTable(IStoredRecords stored, Turn turn)
    {
        foreach (var (agent, record) in stored.All(AgentHold.Kind))
        {
            _holds[agent] = new(agent, record, turn.Now);
        }
    }

    public int Count => _holds.Count;

    /// <summary>The holds in the order in which they get budgets and quota.</summary>
    public List<HoldState> All =>
    [
        .. _holds.Values.OrderByDescending(hold => hold.Record.Priority).ThenBy(hold => hold.Record.WaitingSince)
            .ThenBy(hold => hold.AgentId, StringComparer.Ordinal),
    ];

    /// <summary>What the allocator must keep from other frameworks, by agent ID.</summary>
    public ImmutableDictionary<string, Resources> Amounts =>
        _holds.ToImmutableDictionary(pair => pair.Key, pair => pair.Value.Record.Total);

    /// <summary>Set when the allocator has something new to hear.</summary>
    public bool HasChanged { get; set; }

    public HoldState? On(string agent) => _holds.GetValueOrDefault(agent);

    public List<HoldState> Of(string work) => All.FindAll(hold => hold.Record.Work == work);

    public HoldState Add(string agent, AgentHold record, Turn turn)
    {
        var hold = new HoldState(agent, record, turn.Now);
        _holds[agent] = hold;
        Write(hold, turn);
        return hold;
    }

    public void Put(HoldState hold, AgentHold record, Turn turn)
    {
        if (record with { Victims = hold.Record.Victims } == hold.Record && record.Victims.SequenceEqual(hold.Record.Victims)) return;

        hold.Record = record;
        Write(hold, turn);
    }

    public void Remove(HoldState hold, Turn turn)
    {
        _holds.Remove(hold.AgentId);
        turn.Delete(AgentHold.Kind, hold.AgentId);
        HasChanged = true;

        // Other work has declined this room.
        turn.Revive = true;
    }

    private void Write(HoldState hold, Turn turn)
    {
        turn.Put(AgentHold.Kind, hold.AgentId, hold.Record);
        HasChanged = true;
        turn.Revive = true;
    }
}
