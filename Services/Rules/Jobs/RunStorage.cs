namespace MesosOrleans.Services.Jobs;

/// <summary>Decides whether a job's author has room in <see cref="SharedPool.JobBytes"/> for a definition or a run.</summary>
internal sealed class RunStorage(SharedCapacity capacity)
{
    /// <summary>A job can always have so many active runs, so a full share stops neither a schedule nor a pipeline.</summary>
    private const int ReservedRuns = 2;

    /// <summary>Why the principal may not store these definitions in place of the former jobs', or null.</summary>
    public string? Refusal(string? principal, IReadOnlyCollection<(Job? Former, JobDefinition Next)> changes)
    {
        var holdings = changes.Select(change => (Holding.KeyOfJob(change.Next.Id), Holding.Of(change.Next))).ToList();
        var growth = changes.Sum(change => BytesOf(change.Next) - FreedBy(change.Former, principal));
        var isRepair = changes.All(change => Repairs(change.Former, change.Next));
        return capacity.Refusal(principal, holdings) ?? capacity.Refusal(principal, SharedPool.JobBytes, growth, isRepair);
    }

    /// <summary>Why the job may not have this run, which is among its active ones, or null.</summary>
    public string? Refusal(Job job, JobRun run) => job.Active.Length > ReservedRuns || !run.Variables.IsEmpty
        ? capacity.Refusal(job.Definition.Principal, SharedPool.JobBytes, StoredSizes.Of(run))
        : null;

    /// <summary>Skips the new runs of a schedule or a parent for which there is no room. A person's request was checked before.</summary>
    public Job Admit(Job? former, Job job, DateTimeOffset now)
    {
        foreach (var run in job.Active.Where(run => run is { Manual: false, IsRestored: false } && run.Id > former?.LastRunId))
        {
            if (Refusal(job, run) is { } full) job = DependentRuns.Skip(job, run with { Array = null }, full, now);
        }

        return job;
    }

    private static long BytesOf(JobDefinition job) => DefinitionSizes.Of(job) + StoredSizes.Fixed;

    private static bool Repairs(Job? former, JobDefinition next) =>
        former is not null && BytesOf(next) <= BytesOf(former.Definition) + SharedCapacity.MaxRepairBytes;

    /// <summary>An array keeps the definition with which it began.</summary>
    private static long FreedBy(Job? former, string? principal)
    {
        if (former is null || former.Definition.Principal != principal) return 0;

        return former.Active.Concat(former.History).Any(run => run.Array is not null) ? 0 : BytesOf(former.Definition);
    }
}
