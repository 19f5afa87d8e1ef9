using System.Collections.Immutable;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>What the next copy of a service, or the next run of a job, needs from an agent.</summary>
/// <param name="Task">The amounts, ports, roles and constraints.</param>
/// <param name="Peers">The copies or runs that count for the constraints.</param>
internal sealed record WorkNeeds(TaskTemplate Task, Peers Peers)
{
    public ImmutableArray<PersistentVolume> Volumes { get; init; } = [];

    /// <summary>The instance ID of a copy that returns to its reservation and its volumes.</summary>
    public string? Instance { get; init; }

    /// <summary>A volume that the agent lacks may be created. That is safe only for a copy that has never run.</summary>
    public bool MayCreateVolumes { get; init; } = true;

    /// <summary>An existing volume that is smaller than its definition says needs the disk for the rest.</summary>
    public bool GrowsVolumes { get; init; }

    /// <summary>The copy runs on every agent, or has its data on one.</summary>
    public bool BelongsToAgent { get; init; }

    /// <summary>The constraints were applied when the agent was chosen, and are not applied again.</summary>
    public bool IsAgentChosen { get; init; }

    /// <summary>Null for a task that no hold keeps out.</summary>
    public QueueRank? Rank { get; init; }

    public bool CreatesVolumes => Instance is null && !Volumes.IsEmpty;

    public static WorkNeeds OfRun(JobDefinition job, IEnumerable<JobRun> active)
    {
        var places = active.Where(run => run.HasTask).Select(run => new AgentPlace(run.Host!, run.Attributes));
        return new(job.Task, new Peers(places));
    }

    public static WorkNeeds OfNewCopy(ServiceDefinition service, Peers peers) =>
        new(service.Task, peers) { Volumes = service.Volumes, BelongsToAgent = service.EveryAgent };

    /// <summary>A copy returns to its volumes whatever the constraints say.</summary>
    public static WorkNeeds OfReturningCopy(ServiceDefinition service, string instance, bool mayCreateVolumes) =>
        new(service.Task, new Peers([]))
        {
            Volumes = service.Volumes,
            Instance = instance,
            MayCreateVolumes = mayCreateVolumes,
            BelongsToAgent = true,
            IsAgentChosen = true,
        };

    /// <summary>Leaves out volumes and labelled reservations, which were made for one purpose.</summary>
    public static bool MayUse(TaskTemplate task, Resource entry)
    {
        if (entry.IsVolume || entry.Reservations is [.., { Labels.IsEmpty: false }])
        {
            return false;
        }

        return task.AcceptedResourceRoles.IsEmpty || task.AcceptedResourceRoles.Contains(entry.Role);
    }

    public bool MayUse(Resource entry)
    {
        if (!MayUse(Task, entry))
        {
            return false;
        }

        // A copy with volumes keeps what it takes, so it must not take what is reserved for a role above its own.
        return Volumes.IsEmpty || entry.Role == Resource.AnyRole || entry.Role == Task.Role;
    }
}
