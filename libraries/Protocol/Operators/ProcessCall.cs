using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>What the calls of operators to masters and to agents have in common: those that concern the process itself, under the same numbers.</summary>
internal interface IProcessCall
{
    /// <summary>Null: the call is another one.</summary>
    ProcessCallType? OfProcess { get; }

    GetMetricsCall? GetMetrics { get; }

    SetLoggingLevelCall? SetLoggingLevel { get; }

    ListFilesCall? ListFiles { get; }

    ReadFileCall? ReadFile { get; }
}

/// <summary>Kinds of calls that masters and agents answer alike.</summary>
internal enum ProcessCallType
{
    GetHealth = 1,
    GetFlags = 2,
    GetVersion = 3,
    GetMetrics = 4,
    GetLoggingLevel = 5,
    SetLoggingLevel = 6,
    ListFiles = 7,
    ReadFile = 8,
}

[Message]
internal sealed record GetMetricsCall
{
    /// <summary>What has no value by then is left out.</summary>
    [Id(1)]
    public TimeSpan? Timeout { get; init; }
}

[Message]
internal sealed record SetLoggingLevelCall([property: Id(1)] uint Level, [property: Id(2)] TimeSpan Duration);

[Message]
internal sealed record ListFilesCall([property: Id(1)] string Path);

[Message]
internal sealed record ReadFileCall([property: Id(1)] string Path, [property: Id(2)] ulong Offset)
{
    [Id(3)]
    public ulong? Length { get; init; }
}

/// <summary>A part of a message that is there or not, and of which nothing else is known here.</summary>
[Message]
internal sealed record BarePart
{
    public static BarePart Instance { get; } = new();
}
