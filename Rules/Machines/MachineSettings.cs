using System.Collections.Immutable;
using MesosOrleans.Flags;

namespace MesosOrleans.Machines;

/// <summary>The values of <see cref="MachineFlags.OfSilo"/>.</summary>
internal sealed record MachineSettings
{
    public CountOrPercent MaxOut { get; init; } = new(10, IsPercent: true);

    public ImmutableDictionary<string, CountOrPercent> MaxOutPer { get; init; } = [];

    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromHours(1);

    public TimeSpan ActionTimeout { get; init; } = TimeSpan.FromMinutes(15);

    public TimeSpan Probation { get; init; } = TimeSpan.FromSeconds(30);

    public RepairMode Repair { get; init; } = RepairMode.Report;

    public ImmutableArray<string> RepairActions { get; init; } = [];

    public ImmutableArray<string> DestructiveActions { get; init; } = [];

    public CountOrPercent MaxSick { get; init; } = new(20, IsPercent: true);

    public TimeSpan ObservationLifetime { get; init; } = TimeSpan.FromMinutes(10);

    public static MachineSettings Of(FlagValues flags) => new()
    {
        MaxOut = flags.Get(MachineFlags.MaxOut),
        MaxOutPer = flags.Get(MachineFlags.MaxOutPer),
        DrainTimeout = flags.Get(MachineFlags.DrainTimeout),
        ActionTimeout = flags.Get(MachineFlags.ActionTimeout),
        Probation = flags.Get(MachineFlags.Probation),
        Repair = Enum.Parse<RepairMode>(flags.Get(MachineFlags.Repair), ignoreCase: true),
        RepairActions = flags.Get(MachineFlags.RepairActions),
        DestructiveActions = flags.Get(MachineFlags.DestructiveActions),
        MaxSick = flags.Get(MachineFlags.MaxSick),
        ObservationLifetime = flags.Get(MachineFlags.ObservationLifetime),
    };
}
