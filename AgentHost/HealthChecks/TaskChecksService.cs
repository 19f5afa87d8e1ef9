using MesosOrleans.AgentHost.Executors;

namespace MesosOrleans.AgentHost.HealthChecks;

/// <summary>Is told what checks of tasks have found, from any thread.</summary>
internal interface IHealthEvents
{
    /// <summary>A check has ended. Perhaps the task has, too.</summary>
    /// <param name="task">Whose.</param>
    /// <param name="problem">What is wrong; null if all is well.</param>
    /// <param name="output">The end of what a failed command has printed.</param>
    void Checked(AgentTask task, string? problem, string? output = null);

    /// <summary>The same of a check that is told and not judged.</summary>
    void Found(AgentTask task, CheckFinding finding);
}

/// <summary>The checks that are under way, by task. Used by one loop.</summary>
internal sealed class TaskChecksService(IHealthChecker checker) : IAsyncDisposable
{
    private readonly Dictionary<(AgentTask Task, bool IsJudged), IAsyncDisposable> _checks = [];
    private IHealthEvents _events = null!;
    private Task _ended = Task.CompletedTask;

    public void Begin(IHealthEvents events) => _events = events;

    /// <summary>Begins to find out about a task.</summary>
    /// <param name="task">Whose.</param>
    /// <param name="isJudged">It is a health check.</param>
    /// <param name="target">What is asked.</param>
    public void Start(AgentTask task, bool isJudged, HealthTarget target) => _checks.Add(
        (task, isJudged), checker.Start(target, isJudged ? finding => _events.Checked(task, finding.Problem, finding.Output) : finding =>
            _events.Found(task, finding)));

    /// <summary>Nothing happens if they have ended. A command that is under way is killed, and not waited for.</summary>
    public void End(AgentTask task)
    {
        foreach (var isJudged in new[] { true, false })
        {
            if (_checks.Remove((task, isJudged), out var check))
            {
                _ended = Task.WhenAll(_ended, check.DisposeAsync().AsTask());
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var check in _checks.Values)
        {
            await check.DisposeAsync();
        }

        _checks.Clear();
        await _ended;
    }
}
