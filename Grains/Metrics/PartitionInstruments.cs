using System.Diagnostics.Metrics;

namespace MesosOrleans.Metrics;

/// <summary>Counts the timeouts of agents, whether the slave is then unreachable or removed.</summary>
internal sealed class PartitionInstruments(Meter meter)
{
    public Counter<long> Scheduled { get; } =
        meter.CreateCounter<long>("master.slave_unreachable_scheduled", null, "Agents that timed out.");

    public Counter<long> Completed { get; } =
        meter.CreateCounter<long>("master.slave_unreachable_completed", null, "Timed-out agents that were marked unreachable or removed.");

    public Counter<long> Canceled { get; } =
        meter.CreateCounter<long>("master.slave_unreachable_canceled", null, "Timed-out agents that were back before their turn.");

    public UpDownCounter<long> Tasks { get; } =
        meter.CreateUpDownCounter<long>("master.tasks_unreachable", null, "Partition-aware tasks on unreachable agents.");
}
