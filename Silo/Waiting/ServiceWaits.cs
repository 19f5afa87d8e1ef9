using System.Globalization;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Waiting;

namespace MesosOrleans.Silo.Waiting;

/// <summary>Explains a service or a job that does not wait for an agent. Pure.</summary>
internal static class ServiceWaits
{
    /// <summary>Returns null if the answer depends on the agents.</summary>
    public static WaitExplanation? WithoutAgents(ServiceStatus service, DateTimeOffset now) => service switch
    {
        _ when (service.Failure ?? service.HoldReason) is { } reason => WaitExplanation.WithoutAgents(true, reason),
        { Queue.DelayedUntil: { } until } when until > now => WaitExplanation.WithoutAgents(
            true, $"the next launch is delayed until {Time(until)}, because a copy has ended{Detail(service.LastFailure?.Task.Message)}"),
        { Queue: not null } or { Wanted: 0, Definition: { EveryAgent: true, Instances: > 0 } } => null,
        _ when service.Tasks.Where(copy => copy.State == TaskState.Unreachable).ToList() is [var away, ..] all
            && service.Tasks.Length - all.Count < service.Wanted => WaitExplanation.WithoutAgents(
                true, $"copy {away.Index} waits for the unreachable agent on {away.Host}, "
                + (away.VolumeIds.IsEmpty ? "as long as unreachableStrategy says" : "which has its volume")),
        { Wanted: 0 } => WaitExplanation.WithoutAgents(false, "the service is scaled to 0"),
        { Tasks.IsEmpty: true, DeploymentId: not null, Definition.Dependencies: { IsEmpty: false } needed } =>
            WaitExplanation.WithoutAgents(true, $"its dependencies are deployed first: {string.Join(", ", needed)}"),
        _ => WaitExplanation.WithoutAgents(false, "no copy waits for an agent"),
    };

    /// <summary>Returns null if the answer depends on the agents.</summary>
    public static WaitExplanation? WithoutAgents(Job job)
    {
        if ((job.Failure ?? job.HoldReason) is { } reason) return WaitExplanation.WithoutAgents(true, reason);
        if (job.Active.Any(run => JobRules.IsLaunchable(job, run) || (run.Array?.NeedsRoom == true && JobRules.MayLaunch(job, run))))
        {
            return null;
        }

        if (job.Active.Select(run => DescribeWait(job, run)).FirstOrDefault(text => text is not null) is { } wait)
        {
            return WaitExplanation.WithoutAgents(true, wait);
        }

        return WaitExplanation.WithoutAgents(false, job switch
        {
            { Active.IsEmpty: false } => "no run waits for an agent",
            { NextRunAt: { } next } => $"the next run is due at {Time(next)}",
            { Definition.Enabled: false } => "the schedule is paused",
            { Definition.After: [_, ..] parents } => $"the job runs after {string.Join(", ", parents)}",
            _ => "the job runs only on request",
        });
    }

    private static string? DescribeWait(Job job, JobRun run) => run switch
    {
        { IsBlocked: true } => $"run {run.Id} waits for {DependentRuns.DescribeWait(run)}",
        { RetryAt: { } at } => $"run {run.Id} is retried at {Time(at)}, because it failed{Detail(run.Message)}",
        { State: JobRunState.Waiting } when !JobRules.MayLaunch(job, run) => $"run {run.Id} waits for the run that it replaces to end",
        { State: JobRunState.Unreachable } => $"run {run.Id} waits for the unreachable agent on {run.Host}",
        { State: JobRunState.Running, IsRestored: false, Array: { Waiting: > 0 } counts } =>
            counts.Running >= (job.Definition.Parallelism ?? ArrayRun.MaxActive)
                ? $"run {run.Id} has reached its parallelism of {counts.Running}"
                : $"the other indices of run {run.Id} wait for their retries",
        _ => null,
    };

    private static string Time(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);

    private static string Detail(string? message) => string.IsNullOrEmpty(message) ? "" : $": {message}";
}
