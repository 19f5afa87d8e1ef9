using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Machines;

/// <summary>Counts each framework's consecutive task failures on one agent, for <see cref="FailingMachines"/>.</summary>
internal sealed class TaskOutcomes
{
    /// <summary>An agent does not hear of the end of every framework that once used it.</summary>
    private const int MaxFrameworks = 64;

    private readonly OrderedDictionary<FrameworkId, FrameworkOutcome> _outcomes = [];

    /// <summary>A failure has yet to get its time from <see cref="Stamp"/>. The agent's own clock could be wrong.</summary>
    public bool HasNewFailure { get; private set; }

    public bool IsSuspicious =>
        _outcomes.Values.Count(outcome => outcome.Failures >= FailingMachines.MinFailures) >= FailingMachines.MinFrameworks;

    public void RecordEnd(FrameworkId framework, TaskState state)
    {
        if (state is not (TaskState.Finished or TaskState.Failed))
        {
            return;
        }

        HasNewFailure |= state == TaskState.Failed;
        _outcomes[framework] = new(framework, state == TaskState.Failed ? _outcomes.GetValueOrDefault(framework).Failures + 1 : 0, null);
        if (_outcomes.Count > MaxFrameworks)
        {
            _outcomes.RemoveAt(0);
        }
    }

    public void Stamp(DateTimeOffset now)
    {
        HasNewFailure = false;
        foreach (var outcome in _outcomes.Values.Where(outcome => outcome is { Failures: > 0, FailedAt: null }).ToList())
        {
            _outcomes[outcome.Framework] = outcome with { FailedAt = now };
        }
    }

    /// <summary>Services never finish, so a framework with a healthy task and no failure also counts as working.</summary>
    public ImmutableArray<FrameworkOutcome> With(IEnumerable<FrameworkId> healthy) =>
        [.. _outcomes.Values, .. healthy.Except(_outcomes.Keys).Select(framework => new FrameworkOutcome(framework, 0, null))];
}
