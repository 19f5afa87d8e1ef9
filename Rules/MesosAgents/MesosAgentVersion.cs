using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.MesosAgents;

/// <summary>What the agent of a Mesos release understands.</summary>
internal sealed record MesosAgentVersion(Version Number)
{
    private static readonly (string Field, Version Since, Func<TaskInfo, bool> IsUsed)[] TaskFields =
    [
        ("command.shell", new(0, 21), task => task.Command?.Shell == false || task.Executor?.Command.Shell == false),
        ("container", new(0, 21), task => (task.Container ?? task.Executor?.Container) is not null),
        ("health_check", new(0, 21), task => task.HealthCheck is not null),
        ("task_group", new(1, 1), task => task.Group is not null),
        ("health_check without a command", new(1, 2), task => task.HealthCheck is { Command: null }),
        ("check", new(1, 3), task => task.Check is not null),
        ("secret", new(1, 4), task => (task.Command ?? task.Executor?.Command)?.Environment.Any(it => it.Secret is not null) == true),
        ("max_completion_time", new(1, 6), task => task.MaxCompletionTime is not null),
        ("limits", new(1, 10), task => !task.Limits.IsEmpty),
    ];

    /// <summary>A ping can make the agent register again.</summary>
    public bool CanBeRecalled => Number >= new Version(0, 21);

    public bool ShutsDownExecutors => Number >= new Version(0, 23);

    public bool KnowsMultiRole => Number >= new Version(1, 3);

    /// <summary>Agents report their version since 0.21, so 0.20 counts as 0.19.</summary>
    public static MesosAgentVersion Parse(string? text) => Version.TryParse((text ?? "0.19").Split('-', '+')[0], out var number)
        ? new(number)
        : throw new MessageException($"'{text}' is not a version of Mesos");

    /// <summary>Returns why the agent cannot run the task as asked, or null. The agent itself would ignore the unknown field.</summary>
    public string? Validate(TaskInfo task) => TaskFields.Where(row => Number < row.Since && row.IsUsed(task))
        .Select(row => $"The task uses '{row.Field}', which needs Mesos {row.Since}, but its agent runs Mesos {Number}: use another agent")
        .FirstOrDefault();

    public override string ToString() => Number.ToString();
}
