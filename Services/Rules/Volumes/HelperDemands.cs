using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Says which volume operations wait for room for a helper task, and has the launcher try the offers.</summary>
/// <param name="state">The shared state.</param>
/// <param name="operations">All operations.</param>
/// <param name="launcher">Launches a helper.</param>
/// <param name="guard">Runs a rule, and fails only its operation if it throws.</param>
internal sealed class HelperDemands(
    SchedulerState state, OperationTable operations, HelperLauncher launcher, Action<VolumeOperation, Action> guard) : IDemandSource
{
    public IEnumerable<DemandChange> TakeChanged() =>
        operations.TakeChanged().Select(id => new DemandChange(RoomDemand.KeyOfOperation(id), DemandsOf(id)));

    /// <summary>Helpers are few and short, so they are served in the order of their requests.</summary>
    public int TasksOf(string? principal) => 0;

    public MatchResult Launch(RoomDemand demand, OfferShortlist offers, Turn turn)
    {
        if (state.Recovery.ExclusivePause is not null) return MatchResult.SkipAlike;

        var id = RoomDemand.OperationOf(demand.Key);

        // The size of a helper depends on the offer, so no offer is too small to be tried.
        var anySize = demand.Work with { Task = demand.Work.Task with { Cpus = 0, Mem = 0, Disk = 0, Gpus = 0 } };
        offers.TryEach(demand with { Work = anySize }, offer =>
        {
            if (demand.Priority < offer.PassedTo?.Priority) return false;
            if (FindWaiting(id) is { } operation) guard(operation, () => launcher.TryLaunch(operation, offer));
            return FindWaiting(id) is null;
        });
        return MatchResult.Done;
    }

    /// <summary>The agent on which the queue should hold room. Null means any but the copy's.</summary>
    private static string? AgentOf(VolumeOperation operation, ServiceTask? copy)
    {
        var side = HelperSides.Next(operation);
        if (side is HelperSide.Source or HelperSide.Beside) return (copy ?? operation.Source)?.AgentId;
        if (side == HelperSide.Target && (operation.Target?.Task.AgentId ?? operation.Request.AgentId) is { } chosen) return chosen;

        return operation.Request.Kind == VolumeOperationKind.Move || copy?.State == TaskState.Unreachable ? null : copy?.AgentId;
    }

    /// <summary>What a hold must keep. A helper that creates volumes on another agent also reserves the room of the copy.</summary>
    private static WorkNeeds NeedsOf(VolumeOperation operation, ServiceDefinition? service, bool isAtHome)
    {
        var helper = HelperTasks.TemplateOf(operation.Owner, operation.Request.Policy);
        if (service is null || isAtHome || operation.Target is not null || HelperSides.Next(operation) != HelperSide.Target)
        {
            var task = operation.Owner with { Cpus = 0, Mem = helper.Mem, Disk = 0, Gpus = 0 };
            return new(task, new Peers([])) { BelongsToAgent = true, IsAgentChosen = true };
        }

        var withCopy = service.Task with
        {
            Role = helper.Role,
            Cpus = Math.Max(service.Task.Cpus, helper.Cpus),
            Mem = Math.Max(service.Task.Mem, helper.Mem),
        };
        return new(withCopy, new Peers([])) { Volumes = service.Volumes };
    }

    private VolumeOperation? FindWaiting(string id) =>
        operations.Find(id) is { EndedAt: null } operation && HelperSides.Next(operation) is not null ? operation : null;

    private List<RoomDemand> DemandsOf(string id)
    {
        if (FindWaiting(id) is not { } operation) return [];

        var service = state.Services.Find(operation.Request.ServiceId);
        var holder = service?.HolderOf(operation.Request.Number);
        var copy = holder?.Task;
        var sized = service is null ? null : service.Definition with { Volumes = VolumeGrowth.SizesToHold(holder, service.Definition) };
        var agent = AgentOf(operation, copy);
        var needs = NeedsOf(operation, sized, isAtHome: agent is not null && agent == copy?.AgentId);
        var work = new Work(operation.Request.ServiceId, needs.Task, service?.Definition.Principal);

        // A low priority must not cost a service its backups.
        var priority = Math.Max(0, service?.Definition.Priority ?? 0);
        var demand = new RoomDemand(this, RoomDemand.KeyOfOperation(id), DemandKind.VolumeHelper, priority, work)
        {
            Tasks = 1,
            Since = operation.RequestedAt,
        };
        var queued = new QueuedWork(demand, () => WaitingWork.OfHelper(needs, agent is null ? copy?.AgentId : null))
        {
            Agents = agent is null ? null : new HashSet<string> { agent },
        };
        return [queued];
    }
}
