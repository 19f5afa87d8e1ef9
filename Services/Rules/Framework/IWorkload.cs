using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>
/// Services or jobs: a state machine that shares the framework. The scheduler calls it from one thread, in turns. Each turn ends with <see
/// cref="Advance"/>. After a failure the scheduler builds a new one from the stored records.
/// </summary>
internal interface IWorkload
{
    /// <summary>The roles of all definitions and tasks. The framework registers when there first is one.</summary>
    IEnumerable<string> Roles { get; }

    /// <summary>The roles that have something to launch now.</summary>
    IEnumerable<string> WantedRoles { get; }

    /// <summary>The unfinished tasks, which the scheduler reconciles after each subscription.</summary>
    IEnumerable<(TaskId Task, SlaveId Agent)> Tasks { get; }

    /// <summary>When <see cref="Advance"/> is next due.</summary>
    DateTimeOffset? NextWake { get; }

    /// <summary>Returns false for an unknown task. The scheduler kills a task that no workload knows. Updates can repeat.</summary>
    bool Update(TaskStatus status, Turn turn);

    void Offer(OfferPool offer, Turn turn);

    void Advance(Turn turn);
}
