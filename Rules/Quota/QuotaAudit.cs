using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Quota;

/// <summary>
/// Compares the allocator's slaves with the registry. Only the registry knows the size of a slave that has not come back, and a removal
/// that never reached the allocator would count against a limit for ever.
/// </summary>
internal sealed class QuotaAudit(HierarchicalAllocator allocator, AllocatorIntake intake)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan IntervalWhileAwaiting = TimeSpan.FromSeconds(10);

    private DateTimeOffset _last;

    public bool IsDue(DateTimeOffset now) =>
        !allocator.Quotas.IsEmpty && (now - _last >= Interval || (now - _last >= IntervalWhileAwaiting && allocator.AwaitsSlaves));

    /// <summary>Call this before reading the registry: a slave that reports later may be missing from the reading.</summary>
    public SlaveId[] Begin(DateTimeOffset now)
    {
        _last = now;
        return [.. allocator.SlaveIds];
    }

    public void Finish(SlaveId[] known, RegistryView registry) => Finish(known, registry.Slaves, registry.Unreachable.ContainsKey);

    public void Finish(SlaveId[] known, IReadOnlyList<SlaveInfo> admitted, Func<SlaveId, bool> isUnreachable)
    {
        foreach (var removed in known.Except(admitted.Select(info => info.Id!.Value)))
        {
            intake.RemoveSlave(removed);
        }

        foreach (var info in admitted)
        {
            allocator.Await(info.Id!.Value, isUnreachable(info.Id.Value) ? default : info.Resources);
        }
    }
}
