namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>What a launcher needs for a command that joins a running task.</summary>
internal sealed record ExecOptions
{
    /// <summary>The descriptors of standard input, output and error.</summary>
    public IReadOnlyList<int> Streams { get; init; } = [];

    /// <summary>The process whose mount and PID namespaces the command enters.</summary>
    public int? Enter { get; init; }

    /// <summary>When that process started, because its ID may pass to another task's.</summary>
    public long? EnterStartTime { get; init; }

    /// <summary>The task's <c>oom_score_adj</c>, which the command inherits from its launcher.</summary>
    public string? OomScore { get; init; }

    /// <summary>The device of the controlling terminal.</summary>
    public string? Terminal { get; init; }

    /// <summary>The command's directory, relative to the launcher's.</summary>
    public string Directory { get; init; } = ".";

    /// <summary>Whether the command is an external containerizer's <c>exec</c>, which must end the real command itself.</summary>
    public bool IsRelay { get; init; }

    public IEnumerable<string> Arguments()
    {
        yield return "--exec";
        if (OomScore is { } score) yield return $"--oom-score={score}";
        if (Directory != ".") yield return $"--directory={Directory}";
        if (Enter is { } pid) yield return $"--enter={pid}";
        if (Enter is not null && EnterStartTime is { } ticks) yield return $"--enter-start={ticks}";
        if (Terminal is { } device) yield return $"--terminal={device}";
        if (IsRelay) yield return "--relay";
    }
}
