using System.Globalization;
using MesosOrleans.Registrar;

namespace MesosOrleans.Machines;

/// <summary>Keeps <see cref="StoredMachines"/> as registry records, for one planner.</summary>
internal sealed class MachinesStore(RegistryRecordsClient registry, RecordCodec codec, TimeProvider time)
{
    private readonly FencedRecords<DisruptionLedger> _records = new(registry, codec, RecordKinds.DisruptionLedger, time);

    public StoredMachines Current { get; private set; } = StoredMachines.Empty;

    public async Task<StoredMachines> Load()
    {
        await _records.Load((RecordKinds.Machine.Name, null), (RecordKinds.Roll.Name, null), (RecordKinds.Cordon.Name, null));
        return Current = new(
            StoredMachines.Empty.Machines.AddRange(_records.GetAll(RecordKinds.Machine)),
            [.. _records.GetAll(RecordKinds.Roll).Values.OrderBy(roll => roll.Id)], _records.Guard ?? new());
    }

    public Task<bool> IsCurrent() => _records.IsCurrent();

    public async Task Save(StoredMachines state)
    {
        foreach (var machine in state.Machines.Values.Where(machine => machine != Current.Machines.GetValueOrDefault(machine.Name)))
            _records.Put(RecordKinds.Machine, machine.Name, machine);
        foreach (var name in Current.Machines.Keys.Except(state.Machines.Keys))
            _records.Delete(RecordKinds.Machine, name);
        if (state.Rolls != Current.Rolls)
            _records.Replace(RecordKinds.Roll, state.Rolls.ToDictionary(roll => roll.Id.ToString(CultureInfo.InvariantCulture)));
        _records.Replace(RecordKinds.Cordon, state.Cordons().ToDictionary(key => key, _ => true));
        Current = await _records.Commit(state.Ledger) switch
        {
            WriteOutcome.Written => state,
            WriteOutcome.Conflict => throw new InvalidOperationException("another silo changed the machines meanwhile; try again"),
            _ => throw new TimeoutException("the registry has not confirmed the change; check 'mesos machines' before you repeat it"),
        };
    }
}
