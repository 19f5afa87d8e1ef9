using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>Tells a run that hangs from one that merely outlasts its job's period, as all runs of some jobs do.</summary>
internal static class HungRuns
{
    private const int SkipsOfFirstRun = 3;

    private static readonly TimeSpan MinDuration = TimeSpan.FromMinutes(1);

    /// <summary>The run that has made the schedule skip times and has taken far longer than any that succeeded, or null.</summary>
    public static (JobRun Run, long Skipped)? Find(Job job, DateTimeOffset now)
    {
        if (JobRules.BlockingRun(job) is not { HasTask: true, LaunchedAt: { } launched } run) return null;

        var skipped = job.History.Where(one => one.State == JobRunState.Skipped && one.Id > run.Id).Sum(one => one.Repeats + 1);
        var longest = job.History.Where(one => one.State == JobRunState.Succeeded).Max(one => one.EndedAt - one.LaunchedAt);
        var duration = now - launched;
        var isOverdue = longest is { } usual ? skipped > 0 && duration > 2 * usual : skipped >= SkipsOfFirstRun;
        return isOverdue && duration > MinDuration ? (run, skipped) : null;
    }
}
