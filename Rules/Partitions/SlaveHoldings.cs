using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Partitions;

/// <summary>
/// Decides when a slave's <see cref="SlaveRetention"/> must be written. A framework is added at once and dropped only by
/// <see cref="Trim"/>, so that short tasks do not cost an append each.
/// </summary>
internal sealed class SlaveHoldings
{
    private ImmutableArray<FrameworkId> _aware = [];

    /// <summary>The registry's record, as far as this activation knows.</summary>
    public SlaveRetention Stored { get; set; } = SlaveRetention.None;

    public static bool HasReservations(Resources total)
    {
        foreach (var resource in total.Others)
        {
            if (resource.IsDynamicallyReserved || resource.IsVolume)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Notes a framework that launches or has tasks on the slave.</summary>
    public void Add(FrameworkInfo framework)
    {
        var isAware = framework.Has(FrameworkCapabilityType.PartitionAware);
        if (framework.Id is { } id && isAware != _aware.Contains(id))
        {
            _aware = isAware ? _aware.Add(id) : _aware.Remove(id);
        }
    }

    public void Trim(SlaveMachine machine) => _aware = _aware.IsEmpty ? [] : [.. _aware.Intersect(machine.FrameworksWithTasks)];

    public SlaveRetention Of(SlaveMachine machine) => new() { Frameworks = _aware, HasReservations = HasReservations(machine.Total) };

    public bool IsStored(SlaveMachine machine) =>
        Stored.HasReservations == HasReservations(machine.Total) && Stored.Frameworks.AsSpan().SequenceEqual(_aware.AsSpan());

    /// <summary>True if a timeout would make the slave unreachable without losing a task.</summary>
    public bool LosesNothing(SlaveMachine machine) =>
        machine.FrameworksWithTasks is var users && users.All(_aware.Contains) && (!users.IsEmpty || HasReservations(machine.Total));
}
