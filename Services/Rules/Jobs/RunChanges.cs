namespace MesosOrleans.Services.Jobs;

/// <summary>How the runs of a job differ between two of its states. A run can both start and end between them.</summary>
internal sealed record RunChanges(List<JobRun> Started, List<JobRun> Reopened, List<JobRun> Ended)
{
    public static RunChanges Between(Job? before, Job after, DateTimeOffset now)
    {
        var lastId = before?.LastRunId ?? 0;
        var wasActive = before?.Active ?? [];
        var isActive = after.Active.Select(run => run.Id).ToHashSet();
        var endedAtOnce = after.History.Where(run => run.Id > lastId && run.WasWanted).ToList();
        var appeared = after.Active.ExceptBy(wasActive.Select(run => run.Id), run => run.Id).ToLookup(run => run.Id > lastId);

        // A short history can drop a run in the write that ends it, but never the one that has just succeeded.
        var ended = wasActive.Where(run => !isActive.Contains(run.Id))
            .Select(run => after.FindRun(run.Id) ?? RunRules.End(run, JobRunState.Stopped, now));
        return new([.. appeared[true], .. endedAtOnce], [.. appeared[false]], [.. ended, .. endedAtOnce]);
    }
}
