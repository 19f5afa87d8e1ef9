using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.Machines;

/// <summary>
/// Counts each workload's consecutive task failures on one agent, for <see cref="FailingMachines"/>. A workload is a service, a job or
/// any other framework.
/// </summary>
internal sealed class TaskOutcomes
{
    /// <summary>An agent does not hear of the end of every workload that once used it.</summary>
    private const int MaxWorkloads = 64;

    private readonly OrderedDictionary<(FrameworkId, string?), FrameworkOutcome> _outcomes = [];

    /// <summary>A failure has yet to get its time from <see cref="Stamp"/>. The agent's own clock could be wrong.</summary>
    public bool HasNewFailure { get; private set; }

    public bool IsSuspicious =>
        _outcomes.Values.Count(outcome => outcome.Failures >= FailingMachines.MinFailures) >= FailingMachines.MinWorkloads;

    public void RecordEnd(TaskSummary task)
    {
        if (task.State is not (TaskState.Finished or TaskState.Failed))
        {
            return;
        }

        var outcome = Success(task);
        if (task.State == TaskState.Failed)
        {
            HasNewFailure = true;
            outcome = outcome with { Failures = _outcomes.GetValueOrDefault(outcome.Workload()).Failures + 1 };
        }

        _outcomes[outcome.Workload()] = outcome;
        if (_outcomes.Count > MaxWorkloads)
        {
            _outcomes.RemoveAt(0);
        }
    }

    public void Stamp(DateTimeOffset now)
    {
        HasNewFailure = false;
        foreach (var outcome in _outcomes.Values.Where(outcome => outcome is { Failures: > 0, FailedAt: null }).ToList())
        {
            _outcomes[outcome.Workload()] = outcome with { FailedAt = now };
        }
    }

    /// <summary>Services never finish, so a workload with a healthy task and no failure also counts as working.</summary>
    public ImmutableArray<FrameworkOutcome> With(IEnumerable<TaskSummary> healthy) =>
        [.. _outcomes.Values.UnionBy(healthy.Select(Success), outcome => outcome.Workload())];

    private static FrameworkOutcome Success(TaskSummary task) => new(task.FrameworkId, 0, null)
    {
        Work = TaskNames.Parse(task.TaskId.Value)?.Work,
        Team = (task.Role ?? Values.Resource.AnyRole).Split('/')[0],
        User = task.User,
    };
}
