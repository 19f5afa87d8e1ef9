using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// Destroys the volumes of wiped copies when they are offered. It acts only on a stored order, because a volume that is merely unknown may
/// be newer than a restored backup.
/// </summary>
internal sealed class VolumeReleases(ServiceTable table, IStoredRecords stored)
{
    /// <summary>An order is done if the agent's offers have shown nothing of the copy for this long.</summary>
    private static readonly TimeSpan Confirmation = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Expiry = TimeSpan.FromDays(14);

    private readonly Dictionary<string, VolumeRelease> _orders = new(stored.All(ServiceRecords.Release));
    private readonly Dictionary<string, DateTimeOffset> _absentSince = [];

    public IEnumerable<string> Roles => _orders.Values.Select(order => order.Role);

    /// <summary>Destroys the volumes among these resources of an instance, and unreserves all that was reserved for it.</summary>
    public static void GiveUp(Resources own, string instance, OfferPool pool)
    {
        var reserved = own.Where(entry => VolumeMatcher.ReservedFor(entry) == instance)
            .Select(entry => entry.IsVolume ? entry.WithoutVolume() : entry);
        pool.Apply(OfferOperation.Destroy(own.Volumes), own.Volumes, reserved - reserved.Intersect(own));
        pool.Apply(OfferOperation.Unreserve(reserved), reserved, Resources.Empty);
    }

    public bool Destroys(string instance) => _orders.GetValueOrDefault(instance) is { KeepsVolumes: false };

    public void Add(ServiceTask task, bool keepsVolumes = false)
    {
        if (!task.VolumeIds.IsEmpty)
        {
            var order = _orders[task.InstanceId] =
                new() { Role = task.Role, AgentId = task.AgentId, At = table.Now, KeepsVolumes = keepsVolumes };
            table.Turn.Put(ServiceRecords.Release, task.InstanceId, order);
            table.Turn.Revive = true;
        }
    }

    public void Offer(OfferPool pool)
    {
        foreach (var (instance, order) in _orders.Where(pair => pair.Value.Role == pool.Offer.Role).ToList())
        {
            var own = pool.Left.Where(entry => VolumeMatcher.OwnerOf(entry) == instance);
            var isVoid = order.KeepsVolumes && !own.Volumes.List.All(VolumeMarks.IsMark);
            if (!own.IsEmpty && !isVoid)
            {
                GiveUp(own, instance, pool);
                _absentSince.Remove(instance);
            }
            else if (isVoid || table.Now > order.At + Expiry || (order.AgentId == pool.Offer.SlaveId.Value
                && !_absentSince.TryAdd(instance, table.Now) && table.Now > _absentSince[instance] + Confirmation))
            {
                _orders.Remove(instance);
                _absentSince.Remove(instance);
                table.Turn.Delete(ServiceRecords.Release, instance);
            }
        }
    }
}
