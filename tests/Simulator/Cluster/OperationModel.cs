using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Compares what the masters offer and report about reservations and volumes with what the machines really have.</summary>
internal sealed class OperationModel(ClusterModel model, Action<string>? trace)
{
    private readonly Dictionary<OperationId, OperationType> _applied = [];
    private readonly HashSet<OperationId> _denied = [];
    private readonly HashSet<SlaveId> _withFailures = [];
    private int _names;

    public IReadOnlyCollection<OperationType> Applied => _applied.Values;

    public string NewName() => $"n{_names++}";

    /// <summary>After a failed operation, a ledger counts the launches that needed it until the agent has refused them too.</summary>
    public Resources UsedOf(SlaveMachine slave) => _withFailures.Contains(slave.Id) ? slave.Used.Intersect(slave.Total) : slave.Used;

    public void AgentHandled(SlaveId slave, OperationRecord record)
    {
        var (id, operation) = (record.Operation.Id!.Value, record.Operation);
        trace?.Invoke($"{slave} has {id} {record.State}: {operation.Type} {operation.Resources} {record.Message}");
        if (record.State == OperationState.Failed)
            _withFailures.Add(slave);
        else if (!_applied.TryAdd(id, operation.Type) || _denied.Contains(id))
            model.Violate(7, $"operation {id} is applied twice, or after it was reported to have no effect");
    }

    public void Told(OperationId id, OperationState state)
    {
        trace?.Invoke($"operation {id} is reported {state}");
        var isDenied = state is OperationState.Error or OperationState.Failed or OperationState.Dropped;
        if (isDenied)
            _denied.Add(id);
        if (_applied.ContainsKey(id) ? isDenied : state == OperationState.Finished)
            model.Violate(7, $"operation {id} is reported {state}, and was {(isDenied ? "" : "not ")}applied");
    }

    /// <summary>Checks a step of a slave grain. The machine is null unless the grain has its agent's current session.</summary>
    public void Stepped(SlaveMachine slave, SlaveEffects effects, SimulatedMachine? machine)
    {
        if (slave.Connected && ResourceCheckpoint.Unconverted(slave.Total) != slave.Info.Resources)
            model.Violate(4, $"resources are not conserved: {slave.Id} has {slave.Total} out of {slave.Info.Resources}");
        foreach (var record in effects.EndedOperations.Where(record => record.FrameworkId is null))
            Told(record.Operation.Id!.Value, record.State);
        if (machine is null)
            return;
        foreach (var offered in effects.Facts.Select(fact => fact.Fact).OfType<SlaveFact.Offered>().Select(fact => fact.Offer.Resources))
        {
            if (offered.Volumes.NonShared.Intersect(machine.UsedByWantedTasks) is { IsEmpty: false } busy)
                model.Violate(4, $"{slave.Id} offers {busy} while it is in use");
            if (!machine.Total.Contains(offered))
                model.Violate(4, $"{slave.Id} offers {offered}, but its agent has stored {machine.Total}");
            if (offered.List.Any(IsMount) && machine.Disk.Remains.Any(IsMount))
                model.Violate(9, $"{slave.Id} offers a half-deleted disk");
        }
    }

    /// <summary>What still has to happen on a machine after everything has healed, or null.</summary>
    public static string? Unsettled(SimulatedMachine machine, SlaveMachine slave) =>
        slave.Total != machine.Total ? $"invariant 4: the masters count {slave.Total}, and {machine.Name} has stored {machine.Total}"
        : machine.Disk.Remains.FirstOrDefault() is { } volume ? $"invariant 9: {volume} has data, and {machine.Name} does not keep it"
        : machine.Agent!.Snapshot().Operations is [var left, ..] ? $"invariant 7: {machine.Name} keeps {left.Operation.Id} {left.State}"
        : null;

    private static bool IsMount(Resource entry) => entry.Disk?.Source?.Type == DiskSourceType.Mount;
}
