using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Waiting;

/// <summary>What one waiting task needs from an agent. The properties concern the allocator, and the methods its scheduler.</summary>
internal abstract record Demand
{
    public string Role { get; init; } = Resource.AnyRole;

    /// <summary>The framework that waits. Its own offers count as free.</summary>
    public FrameworkId? Framework { get; init; }

    public bool Checkpoint { get; init; }

    /// <summary>The restricted agents that the framework has the capabilities for.</summary>
    public Allocation.AgentRestrictions Capabilities { get; init; }

    /// <summary>The minimum size of an offer does not apply, as for services and jobs.</summary>
    public bool TakesRemainders { get; init; }

    /// <summary>Names what keeps the task from resources that an agent has.</summary>
    public virtual string RoleLimits => "reservations";

    /// <summary>The scheduler's lasting objections to an agent, such as constraints.</summary>
    public virtual IEnumerable<Obstacle> CheckAgent(SlaveView agent) => [];

    /// <summary>The scheduler's objections that pass, such as a maintenance window.</summary>
    public virtual IEnumerable<Obstacle> CheckAvailability(SlaveView agent, Resources free) => [];

    /// <summary>What is missing from these resources of the agent, whatever their roles.</summary>
    public abstract IEnumerable<Shortage> ShortagesInAnyRole(SlaveView agent, Resources resources);

    /// <summary>What is missing from the part of these resources that the scheduler would take.</summary>
    public virtual IEnumerable<Shortage> ShortagesIn(SlaveView agent, Resources resources) => ShortagesInAnyRole(agent, resources);
}

/// <summary>A resource's name, and words such as "no gpus" or "less than 4 cpus".</summary>
internal readonly record struct Shortage(string Name, string Text);
