using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>
/// The next copy or run of a service or a job, as its status shows it. <see cref="CopyDemands"/> makes the same choice from the
/// scheduler's own state.
/// </summary>
internal sealed class WaitingWork
{
    private readonly Dictionary<string, WorkNeeds> _returning = [];
    private readonly HashSet<string> _served = [];
    private Misfit? _noNewCopy;
    private VolumeHome? _home;

    private WaitingWork(WorkNeeds fresh) => Fresh = fresh;

    /// <summary>The needs of a copy or run that has no data yet.</summary>
    public WorkNeeds Fresh { get; }

    public static WaitingWork Of(JobDefinition job, IEnumerable<JobRun> active, VolumeHome? home = null) =>
        new(WorkNeeds.OfRun(job, active)) { _home = home };

    /// <summary>The next task of a volume operation, which may have to keep off the agent of its copy.</summary>
    public static WaitingWork OfHelper(WorkNeeds needs, string? excludedAgent)
    {
        var work = new WaitingWork(needs);
        if (excludedAgent is not null) work._served.Add(excludedAgent);
        return work;
    }

    /// <param name="service">The service.</param>
    /// <param name="isLeaving">Whether a copy is being moved off its agent.</param>
    public static WaitingWork Of(ServiceStatus service, Func<ServiceTask, bool> isLeaving)
    {
        var definition = service.Definition;
        var peers = PeersOf(service, isLeaving).Select(copy => new AgentPlace(copy.Host, copy.Attributes));
        var work = new WaitingWork(WorkNeeds.OfNewCopy(definition, new Peers(peers))) { _home = service.Home };
        foreach (var copy in service.Reserved)
        {
            var hasNeverRun = service.NeverRun.Contains(copy.InstanceId);
            var needs = WorkNeeds.OfReturningCopy(definition, copy.InstanceId, hasNeverRun);
            work._returning.TryAdd(copy.AgentId, needs with { GrowsVolumes = true });
        }

        if (definition.EveryAgent)
        {
            work._served.UnionWith(CurrentCopies(service).Select(copy => copy.AgentId));
        }

        if (!service.Reserved.IsEmpty && AllCopies(service).Count() >= service.Wanted)
        {
            work._noNewCopy = new Misfit.DataElsewhere(service.Reserved.Select(copy => copy.Host));
        }

        return work;
    }

    public WorkNeeds NeedsOn(string agentId, bool isConnected)
    {
        if (!_returning.TryGetValue(agentId, out var needs))
        {
            return Fresh;
        }

        // The masters may not know the volumes of an agent that is away, and unknown does not mean lost (invariant 11).
        return isConnected ? needs : needs with { Volumes = [] };
    }

    /// <summary>Step one of <see cref="FitRule"/>, after the question whether any copy is meant for this agent.</summary>
    public IEnumerable<Misfit> CheckAgent(string agentId, AgentProfile agent)
    {
        if (_returning.TryGetValue(agentId, out var returning))
        {
            return FitRule.CheckAgent(returning, agent);
        }

        if (FitRule.CheckHome(_home, agentId) is { } elsewhere)
        {
            return [elsewhere];
        }

        if (_served.Contains(agentId))
        {
            return [new Misfit.HasCopy()];
        }

        return _noNewCopy is null ? FitRule.CheckAgent(Fresh, agent) : [_noNewCopy];
    }

    private static IEnumerable<ServiceTask> PeersOf(ServiceStatus service, Func<ServiceTask, bool> isLeaving)
    {
        // A volume keeps its place, whatever becomes of its copy.
        if (!service.Definition.Volumes.IsEmpty)
        {
            return AllCopies(service);
        }

        var staying = CurrentCopies(service).Where(copy => !isLeaving(copy)).ToList();

        // A queue beyond the wanted number shows that the scheduler has given the unreachable copies up.
        if (staying.Count + service.Queue?.Count > service.Wanted)
        {
            staying.RemoveAll(copy => copy.State == Protocol.TaskState.Unreachable);
        }

        return staying;
    }

    private static IEnumerable<ServiceTask> CurrentCopies(ServiceStatus service) =>
        service.Tasks.Where(copy => copy.ConfigVersion == service.Definition.ConfigVersion);

    private static IEnumerable<ServiceTask> AllCopies(ServiceStatus service) =>
        [.. service.Tasks, .. service.Stopping, .. service.Reserved];
}
