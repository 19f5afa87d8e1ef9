namespace MesosOrleans.Services;

/// <summary>What <see cref="FitRule"/> needs to know of an agent, apart from its resources.</summary>
internal readonly record struct AgentProfile(AgentPlace Place)
{
    /// <summary>The work's copies are being moved off the agent.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The agent's scheduled maintenance is near or under way.</summary>
    public bool IsInMaintenance { get; init; }

    /// <summary>See <see cref="GpuHeadroom"/>.</summary>
    public bool IsKeptWhole { get; init; }

    /// <summary>The agent is Apache Mesos's own program.</summary>
    public bool IsRunByMesos { get; init; }
}
