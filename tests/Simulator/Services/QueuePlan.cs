namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>A run in which arrays, dependent jobs and urgent work compete for a small cluster, under the troubles of any other.</summary>
internal static class QueuePlan
{
    public static ClusterScenario Scenario(int seed)
    {
        var plain = ServicePlan.Scenario(seed);
        var random = new Random(seed);
        var changes = plain.Steps.Where(step => step.Kind is not (ClusterStepKind.UserChange or ClusterStepKind.Backup))
            .Select(step => step.At - TimeSpan.FromMilliseconds(random.Next(400)))
            .Where(at => at > ServiceUsers.FirstChange)
            .Select(at => new ClusterStep(at, ClusterStepKind.UserChange, random.Next(), default));

        // A preemption takes only a moment, so each trouble has a change just before it.
        var steps = plain.Steps.Concat(changes).OrderBy(step => step.At);
        return plain with { Services = plain.Services! with { Queues = true }, Steps = [.. steps] };
    }
}
