namespace MesosOrleans.Services.Jobs;

/// <summary>
/// Counts the runs of jobs with parents or variables towards their author's share of <see cref="SharedPool.JobBytes"/>. The end of one run
/// can rewrite all its dependants, and that must fit one entry of the log.
/// </summary>
internal sealed class RunStorage(SharedCapacity capacity)
{
    /// <summary>A dependant has room for these from its start, so a full share cannot stop its runs.</summary>
    private const int ReservedActiveRuns = 2, ReservedEndedRuns = 1;

    /// <summary>With the message that a failed parent leaves.</summary>
    private const int PerParent = 700, PerVariable = 32;

    public static bool Counts(Job job) => !job.Definition.After.IsEmpty || job.Active.Any(IsLarge) || job.History.Any(IsLarge);

    public static IEnumerable<Holding> HoldingsOf(Job job)
    {
        var ofDefinition = Holding.Of(job.Definition);
        return Counts(job) ? ofDefinition.Append(new(job.Definition.Principal, SharedPool.JobBytes, BytesOf(job))) : ofDefinition;
    }

    /// <summary>Why the job may not grow to this state, or null.</summary>
    public string? Refusal(Job next) =>
        capacity.Refusal(next.Definition.Principal, [(Holding.KeyOfJob(next.Definition.Id), HoldingsOf(next))]);

    /// <summary>Why a dependant may not have a further blocked run, or null.</summary>
    public string? RefusalOfBlocked(Job next) => next.Active.Length > ReservedActiveRuns ? Refusal(next) : null;

    /// <summary>Drops the oldest ended runs that the share has no room for.</summary>
    public Job Trim(Job job)
    {
        while (job.History.Length > ReservedEndedRuns && Counts(job) && Refusal(job) is not null)
        {
            job = job with { History = job.History[..^1] };
        }

        return job;
    }

    private static bool IsLarge(JobRun run) => run is not { Variables: [], Parents: [] };

    private static long BytesOf(Job job)
    {
        var reserved = (ReservedActiveRuns + ReservedEndedRuns) * BytesOfRun(job.Definition.After);
        return Math.Max(reserved, job.Active.Concat(job.History).Sum(BytesOf));
    }

    private static long BytesOf(JobRun run)
    {
        var ofVariables = run.Variables.Sum(one => PerVariable + JsonBytes(one.Name) + JsonBytes(one.Value));
        return BytesOfRun(run.Parents.Select(parent => parent.JobId)) + ofVariables;
    }

    private static long BytesOfRun(IEnumerable<string> parents) => DefinitionSizes.PerTask + parents.Sum(id => PerParent + (2 * id.Length));

    /// <summary>A record escapes other characters as <c>\uXXXX</c>.</summary>
    private static int JsonBytes(string text) => text.Sum(one => char.IsAsciiLetterOrDigit(one) || one == ' ' ? 1 : 6);
}
