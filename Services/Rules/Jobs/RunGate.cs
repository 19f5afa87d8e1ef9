namespace MesosOrleans.Services.Jobs;

/// <summary>The rule for anything that waits for a run, be it a deployment or another run: only a success lets it go on.</summary>
internal static class RunGate
{
    /// <summary>Why the dependants of a run that has ended cannot go on, or null if they can.</summary>
    public static string? FailureOf(string jobId, long runId, JobRunState outcome, string? message) =>
        outcome == JobRunState.Succeeded ? null : DescribeFailure(jobId, runId, message ?? "it has failed");

    public static string DescribeFailure(string jobId, long runId, string cause) => $"Run {runId} of job {jobId} did not succeed: {cause}";

    /// <summary>Another owner's job must not start or hold up one's own.</summary>
    public static bool MayWaitFor(Work dependant, JobDefinition job, string defaultUser) =>
        Work.Of(job).HasSameOwner(dependant, defaultUser);
}
