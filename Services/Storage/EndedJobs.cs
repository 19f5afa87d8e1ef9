namespace MesosOrleans.Services.Jobs;

/// <summary>
/// What of the jobs can give way: the outcomes of an ended array, the runs before a job's latest, and a finished job as a whole. A job is
/// finished if it has run since it was last defined, only a person can start it again, and no other work names it.
/// </summary>
internal sealed class EndedJobs(SchedulerState state, JobBook book, StorageLedger ledger) : IEndedWorkSource
{
    public IEnumerable<EndedWork> Find(DateTimeOffset until)
    {
        // The histories tell which of the tasks that a restore finds have run before.
        if (state.Recovery.ExclusivePause is not null) return [];

        var deployments = state.Services.Draft.Deployments.Values.Where(one => one.EndedAt is null);
        var busy = deployments.SelectMany(one => one.Jobs, (_, job) => job.JobId).ToHashSet();
        var named = NamedJobs();
        return state.Jobs.All.Where(job => job is { Deleting: false, History.IsEmpty: false } && !busy.Contains(job.Definition.Id))
            .SelectMany(job => Find(job, mayGo: IsFinished(job) && !named.Contains(job.Definition.Id), until));
    }

    private static bool IsFinished(Job job)
    {
        var isOnRequest = job.Definition is { Cron: null, After: [], Dependencies: [], RunsOnChange: false, Task.Mounts: [] };
        return isOnRequest && job is { Active: [], Notices: [], OwesRun: false } && job.History.Any(HasRunDefinition);

        // A run that was asked for before the last change may have executed the former definition.
        bool HasRunDefinition(JobRun run) => run.PlannedAt >= job.Definition.Version
            && (run is { LaunchedAt: not null } or { Array.Succeeded: > 0 } or { Array.Failed: > 0 } || IsStoppedBatch(run));

        // A batch exists for its one run, and a person has given that up.
        bool IsStoppedBatch(JobRun run) => job.Definition.Lines > 0 && run.State == JobRunState.Stopped;
    }

    private static IEnumerable<string> NamedBy(Job job)
    {
        var parents = job.Active.Where(run => run.IsBlocked).SelectMany(run => run.Parents, (_, parent) => parent.JobId);
        return job.Definition.Dependencies.Concat(job.Definition.After).Concat(parents);
    }

    /// <summary>Another owner's work cannot wait for a job, so it does not keep one either.</summary>
    private HashSet<string> NamedJobs()
    {
        var versions = state.Services.Services.Values.SelectMany(service => service.Versions);
        var ofServices = versions.SelectMany(version => version.Dependencies, (version, id) => (By: Work.Of(version), Id: id));
        var ofJobs = state.Jobs.All.SelectMany(NamedBy, (job, id) => (By: Work.Of(job.Definition), Id: id));
        HashSet<string> named = [];
        foreach (var (by, id) in ofServices.Concat(ofJobs))
        {
            var job = book.Find(id.TrimStart('/'))?.Definition;
            if (job is not null && RunGate.MayWaitFor(by, job, state.Access.DefaultUser)) named.Add(job.Id);
        }

        return named;
    }

    private List<EndedWork> Find(Job job, bool mayGo, DateTimeOffset until)
    {
        var id = job.Definition.Id;
        var principal = job.Definition.Principal;
        var latest = job.History.FirstOrDefault(run => run.WasWanted);
        var hasResults = latest is not null && HasResults(id, latest);
        List<EndedWork> found = [];
        foreach (var run in Enumerable.Reverse(job.History).Where(run => run.EndedAt <= until))
        {
            if (book.Arrays.Find(id, run.Id) is { } array)
            {
                Holding outcomes = new(principal, SharedPool.ArrayBytes, BytesOf(array));
                var loss = run.Id == latest?.Id && hasResults ? Loss.Results : Loss.History;
                found.Add(new(run.EndedAt!.Value, loss, [outcomes], turn => book.Arrays.Forget(id, run.Id, turn)));
            }

            if (run.Id == latest?.Id) continue;

            Holding record = new(principal, SharedPool.JobBytes, ledger.BytesOf(JobStore.RunKind, JobStore.KeyOf(id, run.Id)));
            found.Add(new(run.EndedAt!.Value, Loss.History, [record], turn => RemoveRun(id, run.Id, turn)));
        }

        var endedAt = job.History.Max(run => run.EndedAt);
        if (mayGo && endedAt <= until)
        {
            Holding[] rest = [new(principal, SharedPool.Definitions, 1), Rest(SharedPool.JobBytes), Rest(SharedPool.ArrayBytes)];
            var loss = hasResults ? Loss.Results : Loss.Job;
            var holdings = Array.FindAll(rest, holding => holding.Amount > 0);
            found.Add(new(endedAt.Value, loss, holdings, turn => RemoveJob(id, hasResults, turn)));
        }

        return found;

        Holding Rest(SharedPool pool)
        {
            var parts = found.SelectMany(work => work.Holdings).Where(holding => holding.Pool == pool).Sum(holding => holding.Amount);
            return new(principal, pool, ledger.BytesOfJob(id, pool) - parts);
        }
    }

    /// <summary>The scheduler does not learn who has seen a failure, or has collected an array's outputs.</summary>
    private bool HasResults(string id, JobRun run) =>
        run.State == JobRunState.Failed || book.Arrays.Find(id, run.Id) is { Outcomes.Count: > 0 };

    private long BytesOf(ArrayRun array)
    {
        var key = JobStore.KeyOf(array.Record.JobId, array.Record.RunId);
        var pages = array.Outcomes.PageNumbers.Sum(number => ledger.BytesOf(ArrayBook.PageKind, $"{key}@{number}"));
        return ledger.BytesOf(ArrayBook.Kind, key) + pages;
    }

    private void RemoveRun(string id, long runId, Turn turn)
    {
        if (book.Find(id) is { } job) book.Store(job with { History = job.History.RemoveAll(run => run.Id == runId) }, turn);
    }

    private void RemoveJob(string id, bool hasResults, Turn turn)
    {
        if (book.Find(id) is not { } job) return;

        book.Store(JobRules.Delete(job, turn.Now), turn);
        var last = job.History.FirstOrDefault(run => run.WasWanted)?.State ?? JobRunState.Succeeded;
        book.Expired.Add(new(id, new(job.Definition.Task.Role, job.Definition.Task.User), turn.Now, last, hasResults), turn);
        turn.ExpiredJobs.Add(id);
    }
}
