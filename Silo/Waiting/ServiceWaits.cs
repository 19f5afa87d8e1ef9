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
    public static WaitExplanation? WithoutAgents(Job job) =>
        job.Active.Where(run => run.State == JobRunState.Waiting).MinBy(run => run.RetryAt ?? default) switch
        {
            _ when (job.Failure ?? job.HoldReason) is { } reason => WaitExplanation.WithoutAgents(true, reason),
            { RetryAt: { } at } run =>
                WaitExplanation.WithoutAgents(true, $"run {run.Id} is retried at {Time(at)}, because it failed{Detail(run.Message)}"),
            not null => null,
            _ when job.Active.FirstOrDefault(run => run.State == JobRunState.Unreachable) is { } away =>
                WaitExplanation.WithoutAgents(true, $"run {away.Id} waits for the unreachable agent on {away.Host}"),
            _ => WaitExplanation.WithoutAgents(false, job switch
            {
                { Active.IsEmpty: false } => "no run waits for an agent",
                { NextRunAt: { } next } => $"the next run is due at {Time(next)}",
                { Definition.Enabled: false } => "the schedule is paused",
                _ => "the job runs only on request",
            }),
        };

    private static string Time(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);

    private static string Detail(string? message) => string.IsNullOrEmpty(message) ? "" : $": {message}";
}
