using System.Globalization;
using System.Text.Json;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;
using MesosOrleans.Waiting;

namespace MesosOrleans.Silo.Waiting;

/// <summary>Turns a service or a job into a <see cref="Demand"/>, or explains it if it does not wait for an agent. Pure.</summary>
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

    public static Demand DemandOf(ServiceStatus service)
    {
        var definition = service.Definition;
        var current = service.Tasks.Where(copy => copy.ConfigVersion == definition.ConfigVersion).ToList();
        var demand = DemandOf(definition.Task, [.. current.Select(copy => new AgentPlace(copy.Host, copy.Attributes))]);
        if (!service.Reserved.IsEmpty)
        {
            var homes = service.Reserved.Select(copy => copy.AgentId).ToHashSet();
            var hosts = string.Join(", ", service.Reserved.Select(copy => copy.Host).Distinct().Take(3));
            var elsewhere = Obstacle.Has("resource", "volume", $"no volume of a waiting copy (data is on {hosts}; see 'mesos machines')");
            var owners = service.Reserved.Select(copy => copy.InstanceId).ToHashSet<string?>();
            return demand with
            {
                Accepts = resource => demand.Accepts(resource) || owners.Contains(VolumeMatcher.OwnerOf(resource)),
                Objections = agent => homes.Contains(agent.Id!.Value.Value) ? [] : [elsewhere],
            };
        }

        var taken = current.Where(_ => definition.EveryAgent).Select(copy => copy.AgentId).ToHashSet();
        var hasCopy = Obstacle.Has("constraint", "everyAgent", "a copy already");
        var isOld = Obstacle.Is("resource", "volume", "still run by Mesos, where the silos cannot create volumes");
        var onRootDisk = definition.Volumes.Where(volume => volume.Type == PersistentVolumeType.Root).Sum(volume => volume.Size);
        return demand with
        {
            Amounts = demand.Amounts + Resources.Of(Scalar("disk", onRootDisk)).Allocatable,
            OtherShortages = resources => MissingDisks(definition, resources),
            Objections = agent => taken.Contains(agent.Id!.Value.Value) ? [hasCopy]
                : agent.MesosVersion is not null && !definition.Volumes.IsEmpty ? [isOld]
                : demand.Objections(agent),
        };
    }

    public static Demand DemandOf(Job job) =>
        DemandOf(job.Definition.Task, [.. job.Active.Where(run => run.HasTask).Select(run => new AgentPlace(run.Host!, run.Attributes))]);

    private static Demand DemandOf(TaskTemplate task, AgentPlace[] peers)
    {
        var ports = task.Ports.Where(port => port.HostPort > 0).Select(port => (ulong)port.HostPort!.Value);
        var amounts = Resources.Of(
            Scalar("cpus", task.Cpus), Scalar("mem", task.Mem), Scalar("disk", task.Disk), Scalar("gpus", task.Gpus),
            Resource.OfRanges("ports", Ranges.Of([.. ports.Distinct().Select(port => new ValueRange(port, port))])));
        var checks = task.Constraints.Select(constraint => CheckOf(constraint, peers)).ToList();
        checks.Add(agent => agent.IsTooFarFor(task)
            ? Obstacle.Is("constraint", "@region", "in another region, which only work with a constraint on @region may use")
            : null);
        return new Demand(amounts.Allocatable)
        {
            Role = task.Role,
            Checkpoint = true,
            TakesRemainders = true,
            WouldSplit = free => GpuHeadroom.WouldSplit(task, free),
            Capabilities = Allocation.AgentRestrictions.Gpus | Allocation.AgentRestrictions.Remote,
            AnyPorts = task.Ports.Count(port => port.HostPort == 0),
            Accepts = resource => OfferMatcher.MayUse(task, resource),
            Objections = agent => checks.Select(check => check(AgentPlace.Of(agent))).OfType<Obstacle>(),
        };
    }

    private static IEnumerable<Shortage> MissingDisks(ServiceDefinition service, Resources left)
    {
        foreach (var volume in service.Volumes.Where(volume => volume.Type != PersistentVolumeType.Root))
        {
            if (VolumeMatcher.FindDisk(volume, left) is { } disk)
                left -= Resources.Of(disk);
            else
                yield return new("disk", $"no {volume.Type.ToString().ToUpperInvariant()} disk of {volume.Size} MB");
        }
    }

    private static Func<AgentPlace, Obstacle?> CheckOf(PlacementConstraint constraint, AgentPlace[] peers)
    {
        var text = $"{constraint.Field}:{JsonNamingPolicy.SnakeCaseUpper.ConvertName(constraint.Operator.ToString())}"
            + (constraint.Value is null ? "" : $":{constraint.Value}");
        var broken = Obstacle.Is("constraint", text, $"ruled out by the constraint {text}");

        // Thousands of copies must not be walked for each of thousands of agents.
        var alike = peers.ToLookup(peer => peer.ValueOf(constraint.Field));
        var needsOnlyAlike = constraint.Operator is ConstraintOperator.Unique or ConstraintOperator.MaxPer;
        Dictionary<string, bool> verdicts = [];
        return agent => Fits(agent) ? null : broken;

        bool Fits(AgentPlace agent) => agent.ValueOf(constraint.Field) is not { } value ? Constraints.Fits(constraint, agent, [])
            : verdicts.TryGetValue(value, out var known) ? known
            : verdicts[value] = Constraints.Fits(constraint, agent, needsOnlyAlike ? alike[value] : peers);
    }

    private static Resource Scalar(string name, double amount) => Resource.Scalar(name, OfferMatcher.Milli(amount));

    private static string Time(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);

    private static string Detail(string? message) => string.IsNullOrEmpty(message) ? "" : $": {message}";
}
