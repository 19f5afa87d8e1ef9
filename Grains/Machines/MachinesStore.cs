using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Registrar;

namespace MesosOrleans.Machines;

/// <summary>Keeps <see cref="StoredMachines"/> as registry records, for one planner.</summary>
internal sealed class MachinesStore(RegistryRecordsClient registry, RecordCodec codec)
{
    private static readonly string Ledger = RecordKinds.DisruptionLedger.Name;

    private RecordTable _records = RecordTable.Empty;

    public StoredMachines Current { get; private set; } = StoredMachines.Empty;

    public async Task<StoredMachines> Load()
    {
        _records = await Read(
            (Ledger, ""), (RecordKinds.Machine.Name, null), (RecordKinds.Roll.Name, null), (RecordKinds.Cordon.Name, null));
        return Current = new(
            StoredMachines.Empty.Machines.AddRange(codec.GetAll(_records, RecordKinds.Machine)),
            [.. codec.GetAll(_records, RecordKinds.Roll).Values.OrderBy(roll => roll.Id)],
            codec.Get(_records, RecordKinds.DisruptionLedger) ?? new());
    }

    /// <summary>False if another activation has written since this one read.</summary>
    public async Task<bool> IsCurrent() => (await Read((Ledger, ""))).Find(Ledger)?.Revision == _records.Find(Ledger)?.Revision;

    public async Task Save(StoredMachines state)
    {
        var rolls = state.Rolls.ToDictionary(roll => roll.Id.ToString(CultureInfo.InvariantCulture));
        ImmutableArray<RegistryRecord> writes =
        [
            codec.Put(_records, RecordKinds.DisruptionLedger, state.Ledger).SingleOrDefault()
                ?? _records.Next(Ledger, "", _records.Find(Ledger)!.Value),
            .. state.Machines.Values.Where(machine => machine != Current.Machines.GetValueOrDefault(machine.Name))
                .SelectMany(machine => codec.Put(_records, RecordKinds.Machine, machine, machine.Name)),
            .. Current.Machines.Keys.Except(state.Machines.Keys).Select(name => _records.Next(RecordKinds.Machine.Name, name, null)),
            .. state.Rolls == Current.Rolls ? [] : codec.Replace(_records, RecordKinds.Roll, rolls),
            .. codec.Replace(_records, RecordKinds.Cordon, state.Cordons().ToDictionary(key => key, _ => true)),
        ];
        if (!await registry.Write(writes))
        {
            throw new InvalidOperationException("another silo changed the machines meanwhile");
        }

        (_records, Current) = (_records.With(writes), state);
    }

    private async Task<RecordTable> Read(params ImmutableArray<(string, string?)> selection) => await registry.Read(selection)
        ?? throw new NotSupportedException("a silo of version 0.1.0 leads, and keeps no machines: finish the upgrade first");
}
