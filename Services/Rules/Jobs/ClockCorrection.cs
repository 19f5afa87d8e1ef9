namespace MesosOrleans.Services.Jobs;

/// <summary>
/// Repairs the times that a job has stored while the clock was far ahead. As in Vixie cron, a step of less than three hours is no
/// correction: the job then waits for the clock, so that no time runs twice. The present clock may be the wrong one, so nothing here
/// brings a time limit forward, which would kill a healthy run.
/// </summary>
internal static class ClockCorrection
{
    private static readonly TimeSpan MinCorrection = TimeSpan.FromHours(3);

    /// <summary>Returns null if the job needs no repair.</summary>
    public static Job? Repair(Job job, DateTimeOffset now)
    {
        var next = NextRunOf(job, now);
        var runs = job.Active.Select(run => Repair(job.Definition, run, now)).ToList();
        var restoredAt = job.RestoredAt > now + MinCorrection ? now : job.RestoredAt;
        if (next == job.NextRunAt && restoredAt == job.RestoredAt && runs.SequenceEqual(job.Active)) return null;

        return job with { NextRunAt = next, RestoredAt = restoredAt, Active = [.. runs] };
    }

    private static DateTimeOffset? NextRunOf(Job job, DateTimeOffset now)
    {
        if (!(job.NextRunAt > now + MinCorrection) || JobRules.ScheduleOf(job.Definition) is not { } schedule) return job.NextRunAt;
        if (!(schedule.Next(now + MinCorrection) < job.NextRunAt)) return job.NextRunAt;

        // The wrong clock may have had one of the next times run early.
        var next = schedule.Next(now);
        while (next is { } time && JobRules.HasRun(job, time)) next = schedule.Next(time);
        return next;
    }

    public static JobRun Repair(JobDefinition job, JobRun run, DateTimeOffset now) =>
        run.RetryAt > now + RunRules.MaxRetryDelay(job) + MinCorrection ? run with { RetryAt = now } : run;
}
