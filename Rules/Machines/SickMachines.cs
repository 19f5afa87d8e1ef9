using System.Collections.Immutable;

namespace MesosOrleans.Machines;

/// <summary>Decides which sick machines get no new work. One that fails each task at once is always free, so it attracts work.</summary>
internal static class SickMachines
{
    /// <summary>
    /// Returns the sorted names. If most machines are sick, a monitor is more likely wrong than the machines, and work that is tried at
    /// least fails with a reason. Then all are offered.
    /// </summary>
    public static ImmutableArray<string> ToWithhold(MachineTable table)
    {
        var present = table.Survey.Agents.Where(agent => agent.Presence != AgentPresence.Unreachable).Select(agent => agent.Machine());
        var inService = present.Distinct().Where(name => table[name].Outage is not { IsOut: true }).ToList();
        var sick = inService.FindAll(name => table[name].Error() is not null);
        return sick.Count * 2 > inService.Count ? [] : [.. sick.Order(StringComparer.Ordinal)];
    }
}
