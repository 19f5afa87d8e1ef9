using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.HealthChecks;

/// <summary>Finds out whether running tasks are well.</summary>
internal interface IHealthChecker
{
    /// <summary>Checks a task from now on, one check after the other, until the answer is disposed. Nothing is reported after that, except for what is being told at this moment.</summary>
    /// <param name="target">What to check.</param>
    /// <param name="report">Hears after each check what it has found; must not block.</param>
    IAsyncDisposable Start(HealthTarget target, Action<CheckFinding> report);
}

/// <summary>What one check has found.</summary>
/// <param name="Problem">What is wrong; null if all is well.</param>
/// <param name="Code">The exit status of a command, or that of an HTTP answer; null if there was none.</param>
/// <param name="IsTimeout">It took too long, so that it has found nothing out.</param>
/// <param name="Output">The end of what a failed command has printed.</param>
internal readonly record struct CheckFinding(string? Problem, int? Code = null, bool IsTimeout = false, string? Output = null);

/// <summary>A running task with its check.</summary>
internal sealed record HealthTarget
{
    /// <summary>One that <see cref="HealthCheckKind.Problem"/> has nothing against.</summary>
    public required HealthCheck Check { get; init; }

    /// <summary>When the first check begins; perhaps in the past.</summary>
    public required DateTimeOffset FirstAt { get; init; }

    /// <summary>From the end of a check to the next.</summary>
    public required TimeSpan Interval { get; init; }

    /// <summary>How long one check may take; null for no limit.</summary>
    public TimeSpan? Limit { get; init; }

    /// <summary>The container in which the check runs; null for the host.</summary>
    public ContainerId? Container { get; init; }

    /// <summary>What the task's container was launched with, for its rlimits.</summary>
    public ContainerInfo? ContainerInfo { get; init; }

    /// <summary>For a check from outside: the hosts to ask, of which the first that resolves counts.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>Full path of the sandbox.</summary>
    public required string Directory { get; init; }

    /// <summary>Where in the sandbox a command runs.</summary>
    public string Place { get; init; } = ".";

    /// <summary>All variables of the task; a command gets them, its own over them.</summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>Who the task runs as; null is the agent's own user.</summary>
    public string? User { get; init; }
}
