using MesosOrleans.Services.Marathon;

namespace MesosOrleans.Services;

/// <summary>Finds the dependencies that order nothing. Marathon accepts them, so they are no errors.</summary>
internal static class DependencyWarnings
{
    private const int MaxWarnings = 20;

    /// <param name="dependencies">Each service or group of a change, with one of its dependencies.</param>
    /// <param name="services">The IDs of all services after the change.</param>
    /// <param name="jobs">The IDs of the jobs, which have no leading slash.</param>
    public static string[] Of(
        IEnumerable<(string Owner, string Target)> dependencies, IEnumerable<string> services, IEnumerable<string> jobs)
    {
        var known = services.SelectMany(ServiceIds.Lineage).ToHashSet();
        var knownJobs = jobs.Select(id => ServiceIds.Root + id).ToHashSet();
        return [.. dependencies.Where(one => !known.Contains(one.Target)).Take(MaxWarnings).Select(Describe)];

        string Describe((string Owner, string Target) one) => knownJobs.Contains(one.Target)
            ? $"{one.Owner} depends on {one.Target}, which is a job. A deployment neither starts a job nor waits for it; "
                + $"run 'mesos job start {one.Target[1..]}' first."
            : $"{one.Owner} depends on {one.Target}, but you have no such service or group, so the deployment does not wait for it.";
    }
}
