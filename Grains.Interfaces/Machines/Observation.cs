namespace MesosOrleans.Machines;

/// <summary>Only <see cref="Error"/> makes a machine sick, and only <see cref="Ok"/> shows that a repair worked.</summary>
internal enum ObservationLevel
{
    Unknown,
    Ok,
    Warning,
    Error,
}

/// <summary>What one monitor last said about a machine.</summary>
[GenerateSerializer, Immutable, Alias("mesos.Observation")]
internal sealed record Observation
{
    [Id(0)]
    public required string Monitor { get; init; }

    [Id(1)]
    public ObservationLevel Level { get; init; }

    [Id(2)]
    public string Message { get; init; } = "";

    /// <summary>The masters set both times.</summary>
    [Id(3)]
    public DateTimeOffset At { get; init; }

    [Id(4)]
    public DateTimeOffset ExpiresAt { get; init; }
}
