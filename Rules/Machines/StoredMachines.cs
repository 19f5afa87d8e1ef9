using System.Collections.Immutable;

namespace MesosOrleans.Machines;

/// <summary>All that <see cref="MachinePlanner"/> needs to go on after a failover.</summary>
/// <param name="Machines">By name.</param>
/// <param name="Rolls">Oldest first.</param>
/// <param name="Ledger">The state of the task budgets.</param>
internal sealed record StoredMachines(
    ImmutableSortedDictionary<string, MachineRecord> Machines, ImmutableArray<Roll> Rolls, DisruptionLedger Ledger)
{
    public static readonly StoredMachines Empty =
        new(ImmutableSortedDictionary.Create<string, MachineRecord>(StringComparer.Ordinal), [], new());

    /// <summary>The host names and agent IDs that the allocator must not offer.</summary>
    public ImmutableHashSet<string> Cordons() =>
    [
        .. Machines.Values.Where(machine => machine.Outage is { IsOut: true }).SelectMany(machine =>
            machine.Outage!.OnlyAgents.Select(agent => agent.Value).DefaultIfEmpty(machine.Name)),
    ];
}
