using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>Something that is found out of a task again and again and told to its framework, which judges it (mesos.CheckInfo; since Mesos 1.2).</summary>
[GenerateSerializer, Immutable, Alias("mesos.CheckInfo"), Message]
public sealed record CheckInfo
{
    /// <summary>Which kind it is; null: the one that is given tells.</summary>
    [Id(1)]
    public HealthCheckType? Type { get; init; }

    /// <summary>A command, of which the exit status is told; null for another kind.</summary>
    [Id(2)]
    public CommandCheck? Command { get; init; }

    /// <summary>A request to the task's host, of which the status is told; null for another kind.</summary>
    [Id(3)]
    public HttpCheck? Http { get; init; }

    /// <summary>A connection to the task's host: whether it was possible is told; null for another kind.</summary>
    [Id(7)]
    public TcpCheck? Tcp { get; init; }

    /// <summary>Seconds from the task's start to the first check.</summary>
    [Id(4)]
    public double DelaySeconds { get; init; } = 15;

    /// <summary>Seconds from the end of a check to the next.</summary>
    [Id(5)]
    public double IntervalSeconds { get; init; } = 10;

    /// <summary>Seconds after which a check has found nothing; 0 for no limit.</summary>
    [Id(6)]
    public double TimeoutSeconds { get; init; } = 20;

    /// <summary>What asks the same as a health check, at the same times.</summary>
    internal HealthCheck AsHealthCheck() => new()
    {
        Type = Type,
        Command = Command?.Command,
        Http = Http,
        Tcp = Tcp,
        DelaySeconds = DelaySeconds,
        IntervalSeconds = IntervalSeconds,
        TimeoutSeconds = TimeoutSeconds,
    };
}

/// <summary>A command that finds something out (mesos.CheckInfo.Command).</summary>
[GenerateSerializer, Immutable, Alias("mesos.CheckInfo.Command"), Message]
public sealed record CommandCheck([property: Id(1)] CommandInfo Command);

/// <summary>What a <see cref="CheckInfo"/> has found last (mesos.CheckStatusInfo). The part of its kind is there, and empty while nothing was found.</summary>
[GenerateSerializer, Immutable, Alias("mesos.CheckStatusInfo"), Message]
public sealed record CheckStatusInfo
{
    /// <summary>The check's.</summary>
    [Id(1)]
    public HealthCheckType? Type { get; init; }

    /// <summary>Null for another kind.</summary>
    [Id(2)]
    public CommandCheckStatus? Command { get; init; }

    /// <summary>Null for another kind.</summary>
    [Id(3)]
    public HttpCheckStatus? Http { get; init; }

    /// <summary>Null for another kind.</summary>
    [Id(4)]
    public TcpCheckStatus? Tcp { get; init; }

    /// <param name="type">Of the check.</param>
    /// <param name="code">An exit status, or one of HTTP; null if there was none.</param>
    /// <param name="succeeded">Whether there was a connection; null if that is not known.</param>
    internal static CheckStatusInfo Of(HealthCheckType type, int? code, bool? succeeded) => new()
    {
        Type = type,
        Command = type is HealthCheckType.Command ? new CommandCheckStatus { ExitCode = code } : null,
        Http = type is HealthCheckType.Http ? new HttpCheckStatus { StatusCode = (uint?)code } : null,
        Tcp = type is HealthCheckType.Tcp ? new TcpCheckStatus { Succeeded = succeeded } : null,
    };
}

/// <summary>How a command has ended (mesos.CheckStatusInfo.Command).</summary>
[GenerateSerializer, Immutable, Alias("mesos.CheckStatusInfo.Command"), Message]
public sealed record CommandCheckStatus
{
    /// <summary>Null if it did not end by itself in time.</summary>
    [Id(1)]
    public int? ExitCode { get; init; }
}

/// <summary>What was answered (mesos.CheckStatusInfo.Http).</summary>
[GenerateSerializer, Immutable, Alias("mesos.CheckStatusInfo.Http"), Message]
public sealed record HttpCheckStatus
{
    /// <summary>Null if nothing was.</summary>
    [Id(1)]
    public uint? StatusCode { get; init; }
}

/// <summary>Whether somebody listened (mesos.CheckStatusInfo.Tcp).</summary>
[GenerateSerializer, Immutable, Alias("mesos.CheckStatusInfo.Tcp"), Message]
public sealed record TcpCheckStatus
{
    /// <summary>Null if nobody has tried, and if it took too long.</summary>
    [Id(1)]
    public bool? Succeeded { get; init; }
}
