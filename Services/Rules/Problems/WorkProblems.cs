using MesosOrleans.Api;
using MesosOrleans.Protocol;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;

namespace MesosOrleans.Services;

/// <summary>The part of <see cref="ProblemRules"/> about services and jobs. An ordinary deployment is no problem.</summary>
internal sealed class WorkProblems(ProblemFacts facts)
{
    /// <summary>A new copy may wait for an offer for this long, and its checks are not looked at before.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(5);

    /// <summary>This is the default grace period of a check.</summary>
    private static readonly TimeSpan UnstartedAfter = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan JobWait = TimeSpan.FromMinutes(1), LoopWindow = TimeSpan.FromMinutes(30), RollbackShown =
        TimeSpan.FromHours(1);

    private readonly Dictionary<string, SlaveView> _absent =
        facts.Agents.Where(one => !one.Connected && !ProblemRules.IsAwaited(one)).ToDictionary(one => one.Info.Id!.Value.Value);

    /// <summary>The routers of such agents go on serving, but do not report.</summary>
    private readonly bool _areAllAgentsOld = facts.Agents is [_, ..] && facts.Agents.All(agent => agent.NeedsUpgrade);

    private readonly ILookup<string, Deployment> _deployments = facts.Deployments
        .SelectMany(one => one.Actions, (one, action) => (action.ServiceId, one)).ToLookup(pair => pair.ServiceId, pair => pair.one);

    /// <summary>An old copy may be of a version without checks.</summary>
    public static bool IsReady(ServiceStatus service, ServiceTask copy) => copy is { State: TaskState.Running, Ready: not false }
        && (copy.Healthy ?? (service.Definition.HealthChecks.IsEmpty
            || (!IsCurrent(service, copy) && service.ServedConfigs.Contains(copy.ConfigVersion))));

    public IEnumerable<Problem> All() => facts.Services.Services.SelectMany(service => OfAddresses(service).Prepend(Of(service)))
        .Concat(facts.Services.Services.SelectMany(new LatentProblems(facts).Of))
        .Concat(facts.Jobs.Select(Of)).OfType<Problem>();

    public IEnumerable<Problem> AllWithStarts() => All().Concat(Starts());

    public IEnumerable<Problem> Starts() =>
        from service in facts.Services.Services
        let name = service.Definition.Id[1..]
        let check = FailingCheck(service) is { } failing && IsStarting(service, failing) ? failing : Unstarted(service, StartTime)
        where check is not null && Of(service) is null
        select Describe(Problem.Starting, name, $"{name} is starting", check);

    /// <summary>The copy whose timeline would explain the service's trouble. A failure in the grace period shows nowhere else.</summary>
    public ServiceTask? Suspect(ServiceStatus service) =>
        service.Tasks.Where(copy => copy.State == TaskState.Running && !IsReady(service, copy) && facts.Now - copy.StartedAt > StartTime)
            .OrderBy(copy => !IsCurrent(service, copy)).FirstOrDefault()
        ?? (RolledBack(service) is { } failed
            ? service.Stopping.Prepend(service.LastUnhealthy).FirstOrDefault(copy => copy?.ConfigVersion == failed.Version)
            : null);

    private static bool IsCurrent(ServiceStatus service, ServiceTask copy) => copy.ConfigVersion == service.Definition.ConfigVersion;

    /// <summary>A failure from before the last change does not explain missing copies, once a ready copy has taken its place.</summary>
    private static bool IsOver(ServiceStatus service, TaskFailure failure) => failure.At < service.Definition.Version
        && service.Tasks.Any(copy => copy.Index == failure.Task.Index && IsReady(service, copy));

    private static Evidence? Ended(ServiceStatus service, DateTimeOffset since)
    {
        if (service.LastFailure is not { Task: var task } failure || failure.At < since) return null;

        var reason = (task.Message ?? task.State.WireName()) + CommonMistakes.OfEnd(service, failure);
        return new($"copy {task.Index} on {task.Host} has ended: {reason}", task);
    }

    private Deployment? RolledBack(ServiceStatus service) => _deployments[service.Definition.Id].Take(2).ToList()
        is [var last, { State: DeploymentState.Failed } failed] && last.Reverts == failed.Id && facts.Now - failed.EndedAt < RollbackShown
            ? failed : null;

    private Problem? Of(ServiceStatus service)
    {
        var (name, wanted) = (service.Definition.Id[1..], service.Wanted);
        var ready = service.Tasks.Where(copy => IsReady(service, copy) && !_absent.ContainsKey(copy.AgentId)).ToList();
        var updated = ready.Count(copy => IsCurrent(service, copy));
        var isLooping = wanted > 0 && service is { Crashes: [var first, _, var last], LastFailure.Task: var crashed }
            && IsCurrent(service, crashed)
            && last - first < LoopWindow && (service.Queue?.DelayedUntil is not null || facts.Now - last < last - first + (2 * StartTime));
        var isShort = ready.Count < wanted || (wanted == 0 && updated == 0 && service.Definition.Instances > 0);
        var isOutdated = updated < wanted && service.HoldReason != Recovery.SurveyReason;
        var evidence = isShort || isLooping || isOutdated ? EvidenceOf(service) : null;
        return service switch
        {
            { Failure: { } failure } => Make(Problem.ServiceShort, $"{name} cannot start new copies", new(failure)),
            _ when evidence is not null && ready.Count > updated =>
                Make(Problem.UpdateFailing, $"the update of {name} is failing: {updated} of {wanted} new copies are ready", evidence),
            _ when isLooping => Make(Problem.CrashLoop, $"{name} keeps crashing", Ended(service, default)!),
            _ when isShort && (evidence is not null || service.DeploymentId is null) => Make(
                Problem.ServiceShort, ready is [] ? $"{name} is down" : $"{name} has {ready.Count} of {wanted} copies ready",
                evidence ?? new("a replacement is starting")),
            _ when RolledBack(service) is { } failed => Make(
                Problem.UpdateFailing, $"the update of {name} has failed, and was rolled back",
                Ended(service, failed.Version) ?? FailingCheck(service) ?? new(failed.Message ?? "it made no progress")),
            _ => null,
        };

        Problem Make(string kind, string summary, Evidence why) => Describe(kind, name, summary, why);
    }

    private Problem Describe(string kind, string name, string summary, Evidence why) =>
        new(kind, name, summary, why.Text, $"mesos describe service {name}", facts.TaskOf(why.Copy, why.Container));

    private bool IsStarting(ServiceStatus service, Evidence check)
    {
        if (service.DeploymentId is null || check.Copy is not { Healthy: not false } copy || !IsCurrent(service, copy)) return false;

        var grace = service.Definition.HealthChecks.DefaultIfEmpty(new()).Max(one => one.GracePeriodSeconds);
        return (facts.Now - copy.StartedAt)?.TotalSeconds < grace && !CommonMistakes.IsWrongCheck(check.Text);
    }

    private Evidence? EvidenceOf(ServiceStatus service)
    {
        if (service.Tasks.FirstOrDefault(copy => _absent.ContainsKey(copy.AgentId)) is { } away)
            return new($"copy {away.Index} is on {away.Host}, whose agent {ProblemRules.Absence(_absent[away.AgentId])}");
        if (service.HoldReason is { } hold) return new(hold);

        // A version for every agent that fits none has no queue.
        var mayFitNowhere = service.Wanted == 0 || (service.Definition.EveryAgent && !service.Tasks.Any(copy => IsCurrent(service, copy)));
        var hasWaited = service.Queue is { } queue
            ? queue.DelayedUntil is null && facts.Now - queue.Since > StartTime
            : mayFitNowhere && facts.Now - service.Definition.Version > StartTime;
        if (hasWaited && facts.WhyWaiting(service.Definition.Id) is { } why) return new(why);
        var recent = new[] { service.Definition.ConfigVersion, facts.Now - LoopWindow }.Max();
        return (FailingCheck(service) is { } check && !IsStarting(service, check) ? check : null)
            ?? (service.LastFailure is { } failure && IsCurrent(service, failure.Task) && !IsOver(service, failure)
                ? Ended(service, recent) : null)
            ?? Unstarted(service, UnstartedAfter);
    }

    /// <summary>A copy that is on its agent, and whose program has not begun.</summary>
    private Evidence? Unstarted(ServiceStatus service, TimeSpan after)
    {
        var copy = service.Tasks.FirstOrDefault(one =>
            one.State is TaskState.Staging or TaskState.Starting && facts.Now - one.StagedAt > after);
        if (copy is null) return null;

        var subject = $"copy {copy.Index} on {copy.Host} has not started since {copy.StagedAt:u}";
        var inits = (service.Definition.Task.Pod?.Containers ?? []).Where(one => one.Role == PodRole.Init).Select(one => one.Name);
        return copy.Containers.FirstOrDefault(one => one.State == TaskState.Running && inits.Contains(one.Name)) is { } init
            ? new($"{subject}: its init container '{init.Name}' has not ended. One that keeps running must be a sidecar", copy, init.TaskId)
            : new($"{subject}: it waits for its image, its files or a sidecar's check", copy);
    }

    private Evidence? FailingCheck(ServiceStatus service)
    {
        if (Suspect(service) is not { } copy) return null;
        var latest = (facts.Timelines.GetValueOrDefault(copy.Id) ?? copy.CheckEvents)
            .Where(one => one.Kind is TaskEvent.CheckFailed or TaskEvent.CheckPassed).Reverse()
            .DistinctBy(one => one.Message.Split(" failed: ")[0]);
        var cause = latest.FirstOrDefault(one => one.Kind == TaskEvent.CheckFailed) is { } check
            ? check.Message + (check.Output is { } output ? $": {output.Split('\n')[^1]}" : "")
            : copy.Health.FirstOrDefault(one => !one.Alive)?.LastFailureCause;
        if (cause is null) return null;

        return new($"in copy {copy.Index} on {copy.Host}, {cause}{CommonMistakes.OfCheck(service.Definition, copy, cause)}", copy);
    }

    private IEnumerable<Problem?> OfAddresses(ServiceStatus service) =>
        from address in facts.Addresses.GetValueOrDefault(service.Definition.Id, [])
        let name = service.Definition.Id[1..]
        where address.Problem is not null && !_areAllAgentsOld
        select new Problem(
            Problem.AddressFailing, name, $"{name} has trouble at {address.Address}", address.Problem!, $"mesos describe service {name}");

    private Problem? Of(Job job)
    {
        var name = job.Definition.Id;
        var waiting = job.Active.FirstOrDefault(
            run => run is { State: JobRunState.Waiting, IsBlocked: false } && facts.Now - (run.RetryAt ?? run.PlannedAt) > JobWait);
        var last = job.History.Where(run => run.State is JobRunState.Succeeded or JobRunState.Failed).MaxBy(run => run.EndedAt);
        var suspended = job.Definition.Task.Uses.FirstOrDefault(facts.Suspended.Contains);
        var advice = suspended is null
            ? CommonMistakes.OfExit(last?.Message, job.Definition.Task)
            : $". It uses {suspended[1..]}, which is scaled to 0";
        return job.Deleting ? null
            : job.Failure is { } failure ? Make($"job {name} cannot run", failure)
            : waiting is not null && facts.WhyWaiting(name) is { } why ? Make($"run {waiting.Id} of job {name} cannot start", why)
            : HungRuns.Find(job, facts.Now) is var (hung, skipped) ? Make(
                $"job {name} has skipped {skipped} of its times",
                $"run {hung.Id} has not ended since {hung.LaunchedAt:u}; end it with 'mesos job stop {name} --run={hung.Id}'", hung)
            : last?.State == JobRunState.Failed
                ? Make($"run {last.Id} of job {name} has failed", (last.Message ?? "its task has failed") + advice, last)
            : job.WebhookProblem is { } webhook ? Make($"the webhook of job {name} fails", webhook)
            : MissedRun(job);

        Problem Make(string summary, string cause, JobRun? run = null) => new(
            Problem.JobFailed, name, summary, cause, $"mesos describe job {name}",
            run is { TaskId: { } task, AgentId: { } agent } ? new(run.FrameworkId ?? facts.Services.FrameworkId ?? "", task, agent) : null);
    }

    /// <summary>A time that a restore has left without a record may have had its run.</summary>
    private static Problem? MissedRun(Job job)
    {
        var latest = job.Active.Concat(job.History).MaxBy(run => run.Id);
        if (!job.Definition.Enabled || latest is not { State: JobRunState.Missed, OutcomeUnknown: false }) return null;

        var name = job.Definition.Id;
        return new(
            Problem.JobFailed, name, $"job {name} has missed its run of {latest.PlannedAt:u}", latest.Message ?? "it did not start",
            $"mesos job start {name}");
    }

    private sealed record Evidence(string Text, ServiceTask? Copy = null, string? Container = null);
}
