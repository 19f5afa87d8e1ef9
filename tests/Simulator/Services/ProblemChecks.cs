using MesosOrleans.Api;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using static MesosOrleans.Bench.Simulation.Cluster.SimulatedTask;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Rule 10: after the faults have stopped, <c>mesos status</c> lists the work that stays wrong, and no other.</summary>
internal sealed class ProblemChecks(SimulatedCluster cluster, SimulatedServices services)
{
    public string? Misreported(ServiceSnapshot snapshot, IReadOnlyList<Job> jobs)
    {
        var facts = new ProblemFacts(cluster.World.GetUtcNow())
        {
            Services = snapshot.View(null),
            Deployments = snapshot.History(null),
            Jobs = jobs,
            WhyWaiting = _ => "no agent fits",
        };
        var problems = cluster.Machinery.Problems(ProblemRules.Of(facts)).ToLookup(one => (one.IsOfService() ? "/" : "") + one.Subject);
        var ofServices = facts.Services.Services.Select(service => Compare(service, [.. problems[service.Definition.Id]]));
        var ofJobs = jobs.Select(job => Compare(job, [.. problems[job.Definition.Id]]));
        return ofServices.Concat(ofJobs).FirstOrDefault(finding => finding is not null);
    }

    private static string? Compare(Job job, Problem[] listed)
    {
        var last = job.History.FirstOrDefault(run => run.State is JobRunState.Succeeded or JobRunState.Failed);
        if (job.Deleting || job.Failure is not null || !job.Active.IsEmpty || last is null || last.Id != job.LastRunId) return null;

        return (last.State == JobRunState.Failed) == (listed is [_, ..])
            ? null
            : $"rule 10: the last run of job {job.Definition.Id} is {last.State}, and status says '{listed.FirstOrDefault()?.Cause}'";
    }

    /// <summary>The truth comes from the machines: which tasks serve there, and with which configuration.</summary>
    private string? Compare(ServiceStatus service, Problem[] listed)
    {
        var definition = service.Definition;
        var serving = services.Tasks.Running.Where(task => task.Service == definition.Id && task.HasServed).ToList();
        var current = serving.Count(task => task.ConfigVersion == $"{definition.ConfigVersion.ToUnixTimeMilliseconds()}");
        var awaitsPerson = services.Store.Find(ServiceRecords.Service, definition.Id)?.CanaryBase is not null;
        var isShort = serving.Count < service.Wanted;
        var isBroken = KindOf(definition.Task.Cmd) != Serves && service.Wanted > 0;

        // A service that waits for its step is wrong only through the service that the deployment waits for.
        var deployment = service.DeploymentId is { } id ? services.Scheduler!.Snapshot!.Deployments[id] : null;
        var waitsForStep = deployment?.Actions.First(action => action.ServiceId == definition.Id).Step > deployment?.CurrentStep;
        if (waitsForStep) return null;

        if (listed is [] && (isShort || isBroken))
            return $"rule 10: {definition.Id} has {current} of {service.Wanted} good copies of '{definition.Task.Cmd}', and is not listed";

        var isWell = !isBroken && !awaitsPerson && current >= service.Wanted && (service.Wanted > 0 || definition.Instances == 0);
        var blamed = Array.Find(listed, one => !one.Summary.EndsWith("was rolled back", StringComparison.Ordinal));
        return isWell && blamed is not null ? $"rule 10: {definition.Id} is well, but is listed: {blamed.Summary}: {blamed.Cause}" : null;
    }
}
