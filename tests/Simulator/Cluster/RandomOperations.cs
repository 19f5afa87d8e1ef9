using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>The operations that simulated frameworks and an operator ask for.</summary>
internal sealed class RandomOperations(SimulatedCluster cluster)
{
    public const string Role = "a";

    public static readonly Resources Disks =
        Resources.Of(Resource.Scalar("disk", 8_000), Resource.Scalar("disk", 2_000, Role).WithSource(new(DiskSourceType.Mount, "/mnt")));

    /// <summary>Up to four operations, each on what the ones before it leave.</summary>
    public List<OfferOperation> For(ref Resources left)
    {
        List<OfferOperation> operations = [];
        for (var i = cluster.World.Random.Next(5); i > 0; i--)
        {
            if (Next(left) is not { } operation)
                continue;
            operations.Add(operation);
            _ = ResourceConversion.TryApply(operation, left, default, out left, out _);
        }

        return operations;
    }

    /// <summary>A volume or a reservation for a task, or nothing.</summary>
    public Resources Take(ref Resources left)
    {
        var taken = Pick(cluster.Chance(70) ? left.Volumes : left.Reserved) is { } entry ? Resources.Of(entry) : default;
        // Now and then a second task asks for the same.
        left -= cluster.Chance(90) ? taken.NonShared : default;
        return taken;
    }

    /// <summary>Until the troubles end, an operator changes agents without regard to offers and tasks.</summary>
    public void StartOperator(IReadOnlyList<SimulatedMachine> machines) =>
        new SimulatedProcess(cluster.World, "operator").Every(TimeSpan.FromSeconds(4), () =>
        {
            var machine = machines[cluster.World.Random.Next(machines.Count)];
            if (machine.Agent?.Id is { } id && cluster.Silos.Find(id) is { } grain && Next(machine.Total) is { } operation
                && OperationValidation.Validate(operation, null) is null)
                grain.Apply(new OperationRecord(cluster.World.Draw(), null, operation));
            return cluster.World.Now < cluster.Scenario.Troubled;
        });

    private Resource? Pick(Resources among) => among.IsEmpty ? null : among.List[cluster.World.Random.Next(among.List.Count)];

    private OfferOperation? Next(Resources held)
    {
        if (Pick(held.Where(entry => entry.Name != "mem")) is not { } entry)
            return null;
        var name = cluster.Model.Operations.NewName();
        var part = entry.IsDivisible ? entry.WithMilli(Math.Min(entry.Milli, entry.Name == "disk" ? 2_000 : 500)) : entry;
        var operation = entry switch
        {
            { IsVolume: true } when cluster.Chance(40) => OfferOperation.Destroy(entry),
            { IsVolume: true } when cluster.Chance(50) => OfferOperation.ShrinkVolume(entry, 1),
            { IsVolume: true } => OfferOperation.GrowVolume(entry, entry.WithoutVolume().WithMilli(1_000)),
            { Role: Resource.AnyRole } => OfferOperation.Reserve(
                Resources.Of(part).Reserve(new Reservation(Role) { Labels = cluster.Chance(50) ? [] : [new Label("app", "db")] })),
            { Name: "disk" } when cluster.Chance(75) => OfferOperation.Create(part.AsVolume(name, name, shared: cluster.Chance(25))),
            _ => OfferOperation.Unreserve(Resources.Of(part)),
        };
        return operation with { Id = new OperationId(name) };
    }
}
