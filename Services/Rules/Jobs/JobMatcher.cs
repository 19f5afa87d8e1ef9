namespace MesosOrleans.Services.Jobs;

/// <summary>Says which runs and indices wait for room, and matches them to offers. <see cref="JobBook"/> stores the launches.</summary>
internal sealed class JobMatcher(JobBook book, IServiceAccess access, Recovery recovery)
{
    public IEnumerable<string> WantedRoles => Launches().Select(launch => launch.Definition.Task.Role);

    public bool HasLaunchable => LaunchableIds().Any();

    private ArrayBook Arrays => book.Arrays;

    public IEnumerable<QueuedWork> Queued(DateTimeOffset now) => Launches().Select(launch => QueuedOf(launch, now));

    public QueuedWork? FindQueued(string? id, DateTimeOffset now) =>
        id is not null && NextLaunch(id) is { } launch ? QueuedOf(launch, now) : null;

    /// <summary>
    /// Gives the offers to the jobs above a priority. Among equals, the principals take turns task by task, and the principal and the job
    /// with the fewest tasks come first, so that a large array does not keep the room that its own indices free.
    /// </summary>
    public void Offer(IEnumerable<OfferPool> offers, int abovePriority, Turn turn)
    {
        var ids = LaunchableIds().Where(id => JobOf(id).Definition.Priority > abovePriority).ToList();
        if (ids is [] || recovery.ExclusiveHold is not null) return;

        var levels = ids.GroupBy(id => JobOf(id).Definition.Priority).OrderByDescending(level => level.Key).ToList();
        foreach (var level in levels)
        {
            foreach (var offer in offers)
            {
                Fill(offer, level, turn);
            }
        }
    }

    private Job JobOf(string id) => book.Find(id)!;

    private IEnumerable<string> LaunchableIds() => book.Launchable.Union(Arrays.Open.Where(MayLaunch).Select(array => array.Record.JobId));

    private IEnumerable<JobLaunch> Launches() => LaunchableIds().Select(id => NextLaunch(id)!);

    private bool MayLaunch(ArrayRun array) =>
        array.Launchable > 0 && JobOf(array.Record.JobId) is { Failure: null } job && JobRules.MayLaunch(job, array.Parent);

    private JobLaunch? NextLaunch(string id)
    {
        if (book.Find(id) is not { } job) return null;
        if (book.Launchable.Contains(id)) return new(job.Definition, JobRules.NextToLaunch(job)!, job.Active, book.HomeOf(job.Definition));
        if (Arrays.Of(id).Where(MayLaunch).MinBy(array => array.Record.RunId) is not { } oldest) return null;

        var index = oldest.Next();
        var line = Arrays.Lines.Find(id, index.Index!.Value);
        return new(oldest.Definition, index, oldest.Active, book.HomeOf(oldest.Definition)) { Array = oldest, Line = line };
    }

    private QueuedWork QueuedOf(JobLaunch launch, DateTimeOffset now)
    {
        var job = JobOf(launch.Definition.Id);
        var tasks = launch.Array?.Launchable ?? job.Active.Count(run => JobRules.IsLaunchable(job, run));
        return QueuedWork.Of(launch, tasks, now);
    }

    private int CountTasks(string id) => JobOf(id).Active.Count(run => run.HasTask) + Arrays.Of(id).Sum(array => array.Counts.Running);

    private Dictionary<string, int> CountTasksByPrincipal()
    {
        var ofRuns = book.JobsOfTasks.Select(job => (job.Definition.Principal, Tasks: 1));
        var ofArrays = Arrays.Open.Select(array => (array.Definition.Principal, Tasks: array.Counts.Running));
        return ofRuns.Concat(ofArrays).AggregateBy(one => one.Principal ?? "", 0, (sum, one) => sum + one.Tasks).ToDictionary();
    }

    private void Fill(OfferPool offer, IEnumerable<string> ids, Turn turn)
    {
        var launches = ids.Select(NextLaunch).OfType<JobLaunch>().Where(launch => offer.IsFor(launch.Definition.Task)).ToList();
        var ofPrincipal = launches.DistinctBy(launch => launch.Definition.Principal).Count() > 1 ? CountTasksByPrincipal() : [];
        var order = launches.OrderBy(launch => ofPrincipal.GetValueOrDefault(launch.Definition.Principal ?? ""))
            .ThenBy(launch => CountTasks(launch.Definition.Id)).ThenBy(launch => launch.Run.PlannedAt);
        FairQueue<string> waiting = new();
        foreach (var job in order.Select(launch => launch.Definition))
        {
            waiting.Enqueue(job.Principal ?? "", job.Id);
        }

        while (waiting.Count > 0)
        {
            var id = waiting.Dequeue();
            var principal = JobOf(id).Definition.Principal;
            var hasLaunched = false;
            turn.Revive |= !turn.JobLaunches.TryRun(principal, () => hasLaunched = TryLaunch(id, offer, turn));
            if (hasLaunched) waiting.Enqueue(principal ?? "", id);
        }
    }

    private bool TryLaunch(string id, OfferPool offer, Turn turn)
    {
        if (NextLaunch(id) is not { } launch) return false;

        JobRun? launched = null;
        var failure = RuleFailure.Catch(() => launched = JobLauncher.TryLaunch(launch, offer, book.Setups, access.DefaultUser, turn.Now));
        if (failure is not null) book.Store(JobOf(id) with { Failure = failure }, turn);
        if (launched is null) return false;

        book.Store(new JobAttempt(launch.Definition, launch.Run, launch.Array), launched, turn);
        if (launch.Array is not { } array) return true;

        turn.Bytes += DefinitionSizes.Of(JobOf(id).Definition) + (launch.Line?.Length ?? 0);
        if (array.Parent.State == JobRunState.Waiting)
        {
            book.Store(JobRules.WithRun(JobOf(id), array.Parent with { State = JobRunState.Running, LaunchedAt = turn.Now }), turn);
        }

        return true;
    }
}
