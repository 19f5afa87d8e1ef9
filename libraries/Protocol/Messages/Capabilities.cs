using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>The capabilities of Mesos 1.11 that every silo has.</summary>
[WireEnum]
internal enum MasterCapabilityType
{
    Unknown = 0,
    AgentUpdate = 1,
    AgentDraining = 2,
}

/// <summary>The capabilities of Mesos 1.11 that every agent has.</summary>
[WireEnum]
internal enum AgentCapabilityType
{
    Unknown = 0,
    MultiRole = 1,
    HierarchicalRole = 2,
    ReservationRefinement = 3,
    ResizeVolume = 5,
    AgentOperationFeedback = 6,
    AgentDraining = 7,
    TaskResourceLimits = 8,
}

[Message]
internal sealed record MasterCapability([property: Id(1)] MasterCapabilityType? Type);

[Message]
internal sealed record AgentCapability([property: Id(1)] AgentCapabilityType? Type);
