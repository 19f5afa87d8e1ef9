using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Frameworks;
using MesosOrleans.Quota;
using MesosOrleans.Slaves;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Holds the stored quotas, and checks them against the slaves' ledgers and the running tasks.</summary>
internal sealed class QuotaModel(
    SimulatedCluster cluster, QuotaPlan plan, IReadOnlyList<SimulatedMachine> machines, List<FrameworkUser> users)
{
    /// <summary>Proposals made under the former limits may still be on their way.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    private TimeSpan? _tightenedAt;

    public ImmutableDictionary<string, RoleQuota> Stored { get; private set; } = plan.Initial.Quotas;

    private IEnumerable<SlaveMachine> Ledgers => cluster.Silos.Slaves.Select(slave => slave.Machine).OfType<SlaveMachine>()
        .Where(machine => !machine.Total.IsEmpty && !cluster.Model.IsRemoved(machine.Id));

    public void TightenIfDue(HierarchicalAllocator allocator)
    {
        if (_tightenedAt is null && cluster.World.Now >= plan.TightenAt
            && QuotaRules.Validate(Stored, plan.Tightened, allocator.MeasureUsage(), cluster.Settings) is null)
        {
            cluster.Trace?.Invoke("quota is tightened");
            (Stored, _tightenedAt) = (QuotaRules.Apply(Stored, plan.Tightened), cluster.World.Now);
        }
    }

    public void Stepped(SlaveEffects effects)
    {
        var quotas = cluster.World.Now > _tightenedAt + Grace ? Stored : plan.Initial.Quotas;
        foreach (var (_, fact) in effects.Facts)
        {
            if (plan.IsStrict && fact is SlaveFact.Offered { Offer: var offer } && Room(quotas, offer.Role) is < 0 and var room)
                cluster.Model.Violate(10, $"an offer on {offer.SlaveId} takes {offer.Role} {-room} CPUs past a limit");
        }
    }

    /// <summary>What is wrong with the quotas of a cluster without tasks; null if nothing.</summary>
    public string? Unsettled() =>
        _tightenedAt is null ? "invariant 7: the quota update is not stored"
        : Stored.Keys.Any(role => Room(Stored, role) < 0) ? "invariant 10: a role is offered more than its limit"
        : Surplus() < 0 && Ledgers.Any(machine => machine.Offered.Cpus > 0) ? "invariant 10: guaranteed CPUs are offered to others"
        : null;

    /// <summary>Whether quota leaves the role enough for an offer.</summary>
    public bool HasRoom(string role) => Math.Min(Room(Stored, role), Surplus()) * 1000 >= AllocatorSettings.MinCpusMilli;

    private double Surplus() =>
        Math.Round(Ledgers.Sum(machine => (machine.Total - machine.Offered).Cpus) - Stored["idle"].Guarantees["cpus"], 3);

    private double Room(ImmutableDictionary<string, RoleQuota> quotas, string role) => quotas.Min(quota =>
        RolePath.IsWithin(role, quota.Key) && quota.Value.Limits.TryGetValue("cpus", out var limit)
            ? Math.Round(limit - Held(quota.Key), 3)
            : double.PositiveInfinity);

    private double Held(string top)
    {
        SlaveMachine[] ledgers = [.. Ledgers];
        var unseen = from machine in machines
                     from launch in machine.Running
                     where cluster.Records.Registry.Slaves.ContainsKey(launch.Slave) && !cluster.Model.HasEnded(launch.Framework)
                         && ledgers.All(ledger => ledger.Id != launch.Slave)
                         && RolePath.IsWithin(users.Find(user => user.Id == launch.Framework)!.Info.Role, top)
                     select machine.ResourcesOf(launch).Cpus;
        return unseen.Sum() + ledgers.SelectMany(ledger => ledger.Held).Where(held => RolePath.IsWithin(held.Key.Role, top))
            .Sum(held => held.Value.Cpus);
    }
}
