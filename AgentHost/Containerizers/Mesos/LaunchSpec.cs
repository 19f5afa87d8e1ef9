namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>A command to be run by a launcher.</summary>
internal sealed record LaunchSpec
{
    /// <summary>The gate's consent to this command.</summary>
    public required Protocol.Admission Admission { get; init; }

    /// <summary>The program, looked up in the PATH of <see cref="Environment"/> unless it has a slash, and its arguments.</summary>
    public required IReadOnlyList<string> Argv { get; init; }

    /// <summary>The name that the program sees as its own; null for the first word of <see cref="Argv"/>.</summary>
    public string? Argv0 { get; init; }

    /// <summary>Whether the program is the agent's own. Any user may then start it, even from a private folder.</summary>
    public bool IsHelper { get; init; }

    /// <summary>Only the command gets SIGTERM, because its children need another signal to clean up.</summary>
    public bool EndsItsChildren { get; init; }

    /// <summary>All of it: nothing of the agent's own environment is added.</summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    public required string WorkingDirectory { get; init; }

    /// <summary>Appended to; relative to the working directory unless absolute.</summary>
    public required string StdoutPath { get; init; }

    public required string StderrPath { get; init; }

    /// <summary>Whether the command reads the input pipe in its working directory.</summary>
    public bool HasInput { get; init; }

    /// <summary>Null if the two files grow without limit.</summary>
    public Launcher.LogRotation? Rotation { get; init; }

    /// <summary>Set for a command that joins a running task. Its streams replace the two files.</summary>
    public ExecOptions? Exec { get; init; }

    /// <summary>
    /// What the tree gets between SIGTERM and SIGKILL when nobody says it: after the recovery timeout, or when the launcher gets a SIGTERM.
    /// </summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Where a restarted agent finds a command that outlives the agent; null for one that ends with it.</summary>
    public RunDirectory? RunDirectory { get; init; }

    /// <summary>How long a command that outlives the agent goes on without one.</summary>
    public TimeSpan RecoveryTimeout { get; init; }

    /// <summary>Who it runs as; null for the agent's own user.</summary>
    public UserAccount? Account { get; init; }

    public System.Collections.Immutable.ImmutableArray<Protocol.Rlimit> Rlimits { get; init; } = [];

    /// <summary>Null for the host's network.</summary>
    public Networks.ContainerNetwork? Network { get; init; }

    /// <summary>Null for a command that is no team's.</summary>
    public LaunchWalls? Walls { get; init; }

    /// <summary>Null if the agent starts the launcher itself.</summary>
    public SpawnRoute? Route { get; init; }

    /// <summary>Whether its launcher is to offer itself for another command afterwards.</summary>
    public bool GoesOn { get; init; }

    /// <summary>What its isolators want.</summary>
    public LaunchIsolation Isolation { get; init; } = LaunchIsolation.None;
}
