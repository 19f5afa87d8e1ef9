using MesosOrleans.Quota;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>The CPU quotas of a run: limits on a role and its child, and a guarantee for a role without frameworks.</summary>
/// <param name="Initial">Stored before the run.</param>
/// <param name="Tightened">What an operator forces later.</param>
/// <param name="TightenAt">When the operator begins to try.</param>
/// <param name="IsStrict">
/// Every offer is checked against the limits. Otherwise a silo may outlive its replacement or an unreachable agent may return with tasks,
/// and the limits must hold again once the cluster has healed.
/// </param>
internal sealed record QuotaPlan(QuotaUpdate Initial, QuotaUpdate Tightened, TimeSpan TightenAt, bool IsStrict)
{
    private static readonly string[] Roles = ["a/x", "a", "a/y", "*"];

    public static ClusterScenario Scenario(int seed)
    {
        var (plain, random) = (ClusterScenario.Of(seed), new Random(seed));
        var (parent, child, guarantee) = (random.Next(3, 9), random.Next(2, 6), random.Next(3));
        var plan = new QuotaPlan(
            Update(parent, child, guarantee), Update(parent - random.Next(3), child - random.Next(2), guarantee + random.Next(3)),
            TimeSpan.FromSeconds(random.Next(20, 90)), IsStrict: seed % 3 > 0);
        return plain with
        {
            Quota = plan,
            HasOperations = false,
            Settings = plain.Settings with { ImplicitRoles = true },
            Frameworks = [.. plain.Frameworks.Select(framework => framework with
            {
                Role = Roles[random.Next(Roles.Length)],
                IsPartitionAware = framework.IsPartitionAware && !plan.IsStrict,
            })],
            Steps = [.. plain.Steps.Select(step =>
                plan.IsStrict && step.Kind <= ClusterStepKind.MisjudgeSilo ? step with { Kind = ClusterStepKind.CrashSilo } : step)],
        };
    }

    private static QuotaUpdate Update(int parent, int child, int guarantee) => new(
        [
            new("a", new() { Limits = [new("cpus", parent)] }), new("a/x", new() { Limits = [new("cpus", child)] }),
            new("idle", new() { Guarantees = [new("cpus", guarantee)] }),
        ],
        Force: true);
}
