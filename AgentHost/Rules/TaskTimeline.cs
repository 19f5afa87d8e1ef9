using System.Collections.Immutable;
using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>The events of one task. They stay in the agent's memory, so they cost no message or write until somebody asks.</summary>
internal sealed class TaskTimeline
{
    private string? _health, _check;
    private bool _isKilled;

    public ImmutableArray<TaskEvent> Events { get; private set; } = [];

    public void Add(TaskEvent happening) => Events = happening.AppendTo(Events);

    /// <summary>A URI may hold a token, so only their number shows.</summary>
    public void Fetching(CommandInfo command, ContainerInfo? container, DateTimeOffset now)
    {
        if ((container?.Docker?.Image ?? container?.Mesos?.Image?.Docker?.Name ?? command.Container?.Image) is { } image)
            Add(new(now, "fetching", $"the image {image}"));
        if (!command.Uris.IsEmpty) Add(new(now, "fetching", command.Uris.Length == 1 ? "1 file" : $"{command.Uris.Length} files"));
    }

    /// <summary>Records a change of a check's result, also in the grace period.</summary>
    public void Checked(HealthCheck check, bool isJudged, CheckFinding finding, DateTimeOffset now)
    {
        ref var last = ref isJudged ? ref _health : ref _check;
        if (last == (finding.Problem ?? "")) return;
        last = finding.Problem ?? "";
        var name = (isJudged ? "the health check" : "the check") + (check.Http?.Path is { } path ? $" of {path}" : "");
        Add(last == "" ? new(now, TaskEvent.CheckPassed, name) : new(now, TaskEvent.CheckFailed, $"{name} failed: {last}", finding.Output));
    }

    /// <summary>Kills are repeated, and the first one is the cause.</summary>
    public void Killed(string reason, DateTimeOffset now)
    {
        if (!_isKilled) Add(new(now, TaskEvent.Kill, reason));
        _isKilled = true;
    }
}
