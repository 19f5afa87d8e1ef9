using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Partitions;

/// <summary>The registrar's <see cref="SlaveRetention"/> records, with an index of the unreachable slaves.</summary>
internal sealed class RetentionStore(RegistrarLogStore log, RecordCodec codec, Func<ImmutableArray<RegistryRecord>, Task<bool>> write)
{
    public ImmutableDictionary<SlaveId, DateTimeOffset> Unreachable { get; private set; } =
        codec.GetAll(log.Current.Records, RecordKinds.Retention)
            .Where(record => record.Value.UnreachableSince is not null && log.Current.Slaves.ContainsKey(new(record.Key)))
            .ToImmutableDictionary(record => new SlaveId(record.Key), record => record.Value.UnreachableSince!.Value);

    public SlaveRetention Get(SlaveId slave) => codec.Get(log.Current.Records, RecordKinds.Retention, slave.Value) ?? SlaveRetention.None;

    /// <summary>Returns when a quorum has the result, even if nothing changes. A slave that is not admitted loses its record.</summary>
    public async Task Change(SlaveId slave, Func<SlaveRetention, SlaveInfo, SlaveRetention> change)
    {
        while (!await write(Writes()))
        {
        }

        Unreachable = Get(slave).UnreachableSince is { } since && log.Current.Slaves.ContainsKey(slave)
            ? Unreachable.SetItem(slave, since)
            : Unreachable.Remove(slave);

        ImmutableArray<RegistryRecord> Writes()
        {
            var (records, stored) = (log.Current.Records, Get(slave));
            var next = log.Current.Slaves.TryGetValue(slave, out var admitted) ? change(stored, admitted.Info) : SlaveRetention.None;
            return !next.IsEmpty ? [.. codec.Put(records, RecordKinds.Retention, next, slave.Value)]
                : stored.IsEmpty ? []
                : [records.Next(RecordKinds.Retention.Name, slave.Value, null)];
        }
    }

    public Task Delete(SlaveId slave) => Get(slave).IsEmpty ? Task.CompletedTask : Change(slave, (_, _) => SlaveRetention.None);

    /// <summary>A registrar may have died between the removal of a slave and that of its record.</summary>
    public Task DeleteOrphans() => Task.WhenAll(log.Current.Records.OfKind(RecordKinds.Retention.Name)
        .Select(record => new SlaveId(record.Key)).Where(slave => !log.Current.Slaves.ContainsKey(slave)).Select(Delete));
}
