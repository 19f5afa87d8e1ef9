using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>mesos.v1.maintenance.Schedule.</summary>
[Message]
internal sealed record MaintenanceSchedule
{
    [Id(1)]
    public ImmutableArray<MaintenanceWindow> Windows { get; init; } = [];
}

[Message]
internal sealed record MaintenanceWindow
{
    [Id(1)]
    public ImmutableArray<MachineId> MachineIds { get; init; } = [];

    [Id(2)]
    public required Unavailability Unavailability { get; init; }
}

/// <summary>mesos.v1.maintenance.ClusterStatus.</summary>
[Message]
internal sealed record MaintenanceStatus
{
    [Id(1)]
    public ImmutableArray<DrainingMachinePart> DrainingMachines { get; init; } = [];

    [Id(2)]
    public ImmutableArray<MachineId> DownMachines { get; init; } = [];
}

[Message]
internal sealed record DrainingMachinePart([property: Id(1)] MachineId Id)
{
    [Id(2)]
    public ImmutableArray<InverseOfferStatusPart> Statuses { get; init; } = [];
}

[Message]
internal sealed record InverseOfferStatusPart(
    [property: Id(1)] InverseOfferStatus Status, [property: Id(2)] FrameworkId FrameworkId, [property: Id(3)] TimeSpan Timestamp);

[WireEnum]
internal enum InverseOfferStatus
{
    Unknown = 1,
    Accept = 2,
    Decline = 3,
}

[Message]
internal sealed record SchedulePart([property: Id(1)] MaintenanceSchedule Schedule);

[Message]
internal sealed record MaintenanceStatusPart([property: Id(1)] MaintenanceStatus Status);

[Message]
internal sealed record MachinesPart
{
    [Id(1)]
    public ImmutableArray<MachineId> Machines { get; init; } = [];
}
