using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>What masters and agents answer alike: the fields that mesos.master.Response and mesos.agent.Response have in common.</summary>
[Message]
internal sealed record ProcessResponse
{
    [Id(1)]
    public ProcessResponseType? Type { get; init; }

    [Id(2)]
    public HealthPart? GetHealth { get; init; }

    [Id(3)]
    public FlagsPart? GetFlags { get; init; }

    [Id(4)]
    public VersionPart? GetVersion { get; init; }

    [Id(5)]
    public MetricsPart? GetMetrics { get; init; }

    [Id(6)]
    public LoggingLevelPart? GetLoggingLevel { get; init; }

    [Id(7)]
    public FilesPart? ListFiles { get; init; }

    [Id(8)]
    public FileDataPart? ReadFile { get; init; }
}

/// <summary>Kinds of answers; the numbers are not those of the calls.</summary>
[WireEnum]
internal enum ProcessResponseType
{
    Unknown = 0,
    GetHealth = 1,
    GetFlags = 2,
    GetVersion = 3,
    GetMetrics = 4,
    GetLoggingLevel = 5,
    ListFiles = 6,
    ReadFile = 7,
}

[Message]
internal sealed record HealthPart([property: Id(1)] bool Healthy);

[Message]
internal sealed record FlagsPart
{
    [Id(1)]
    public ImmutableArray<FlagMessage> Flags { get; init; } = [];
}

/// <summary>A flag of a process (mesos.Flag).</summary>
[Message]
internal sealed record FlagMessage([property: Id(1)] string Name)
{
    [Id(2)]
    public string? Value { get; init; }
}

[Message]
internal sealed record VersionPart([property: Id(1)] VersionMessage VersionInfo);

/// <summary>What a program was built from (mesos.VersionInfo).</summary>
[Message]
internal sealed record VersionMessage([property: Id(1)] string Version)
{
    [Id(2)]
    public string? BuildDate { get; init; }

    [Id(3)]
    public double? BuildTime { get; init; }

    [Id(5)]
    public string? GitSha { get; init; }

    [Id(6)]
    public string? GitBranch { get; init; }

    [Id(7)]
    public string? GitTag { get; init; }
}

[Message]
internal sealed record MetricsPart
{
    [Id(1)]
    public ImmutableArray<MetricMessage> Metrics { get; init; } = [];
}

/// <summary>A number by its name (mesos.Metric).</summary>
[Message]
internal sealed record MetricMessage([property: Id(1)] string Name)
{
    [Id(2)]
    public double? Value { get; init; }
}

[Message]
internal sealed record LoggingLevelPart([property: Id(1)] uint Level);

[Message]
internal sealed record FilesPart
{
    [Id(1)]
    public ImmutableArray<FileMessage> FileInfos { get; init; } = [];
}

/// <summary>Something in a directory (mesos.FileInfo).</summary>
[Message]
internal sealed record FileMessage([property: Id(1)] string Path)
{
    [Id(2)]
    public int? Nlink { get; init; }

    [Id(3)]
    public ulong? Size { get; init; }

    /// <summary>Since 1970: mesos.TimeInfo travels as a duration does.</summary>
    [Id(4)]
    public TimeSpan? Mtime { get; init; }

    /// <summary>Kind and permissions as the system has them (stat(2)).</summary>
    [Id(5)]
    public uint? Mode { get; init; }

    [Id(6)]
    public string? Uid { get; init; }

    [Id(7)]
    public string? Gid { get; init; }
}

/// <param name="Size">Of the whole file, in bytes.</param>
/// <param name="Data">The page that was asked for.</param>
[Message]
internal sealed record FileDataPart([property: Id(1)] ulong Size, [property: Id(2)] ImmutableArray<byte> Data);
