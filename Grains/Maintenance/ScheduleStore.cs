using System.Collections.Immutable;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Maintenance;

/// <summary>Reads and changes the maintenance schedule in the registry. <see cref="ScheduleNotifier"/> then tells the agents.</summary>
public sealed class ScheduleStore(RegistryRecordsClient registry, RecordCodec codec)
{
    /// <summary>The scheduled machines by their keys. There are none while a 0.1.0 silo leads.</summary>
    public async Task<(long Revision, Dictionary<string, ScheduledMachine> Machines)> Read() =>
        Decode(await Select([null]) ?? RecordTable.Empty);

    public async Task<bool> IsScheduled(SlaveInfo agent) =>
        Decode(await Select(MachineId.Of(agent).MatchingKeys()) ?? RecordTable.Empty).Machines.Count > 0;

    internal Task<ScheduleChange> Replace(MaintenanceSchedule schedule, Func<long, bool> isExpected) =>
        Change([null], (revision, machines) =>
            isExpected(revision) ? ScheduleRules.Replace(machines, schedule) : new ScheduleChange.Outdated());

    internal Task<ScheduleChange> SetMode(ImmutableArray<MachineId> ids, bool isDown) =>
        Change([.. ids.Select(id => id.Key)], (_, machines) => ScheduleRules.SetMode(machines, ids, isDown));

    private async Task<ScheduleChange> Change(string?[] keys, Func<long, Dictionary<string, ScheduledMachine>, ScheduleChange> decide)
    {
        while (true)
        {
            var table = await Select(keys) ?? throw new InvalidOperationException("a 0.1.0 silo leads; finish the upgrade first");
            var (revision, machines) = Decode(table);
            var change = decide(revision, machines);
            if (change is not ScheduleChange.Accepted accepted
                || codec.Replace(table, RecordKinds.ScheduledMachine, accepted.Machines).ToList() is not [_, ..] writes
                || await registry.Write([.. writes, .. codec.Put(table, RecordKinds.ScheduleRevision, revision + 1)]))
            {
                return change;
            }
        }
    }

    // A null key selects all machines.
    private Task<RecordTable?> Select(IEnumerable<string?> keys) =>
        registry.Read([(RecordKinds.ScheduleRevision.Name, ""), .. keys.Select(key => (RecordKinds.ScheduledMachine.Name, key))]);

    private (long Revision, Dictionary<string, ScheduledMachine> Machines) Decode(RecordTable table) =>
        (codec.Get(table, RecordKinds.ScheduleRevision), codec.GetAll(table, RecordKinds.ScheduledMachine));
}
