using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>A ContainerID that may have a parent, as nested containers and exec sessions do.</summary>
[Message]
internal sealed record NestedContainerId([property: Id(1)] string Value)
{
    [Id(2)]
    public ParentContainerId? Parent { get; init; }

    public override string ToString() => Parent is { } parent ? $"{parent}.{Value}" : Value;
}

/// <summary>Only a session in a nested container has a parent with a parent.</summary>
[Message]
internal sealed record ParentContainerId([property: Id(1)] string Value)
{
    [Id(2)]
    public ContainerId? Parent { get; init; }

    public override string ToString() => Parent is { } parent ? $"{parent}.{Value}" : Value;
}

[Message]
internal sealed record LaunchSessionCall([property: Id(1)] NestedContainerId ContainerId)
{
    [Id(2)]
    public CommandInfo? Command { get; init; }

    [Id(3)]
    public ContainerInfo? Container { get; init; }
}

[Message]
internal sealed record NamedContainerCall([property: Id(1)] NestedContainerId ContainerId);

[Message]
internal sealed record AttachInputCall
{
    [Id(1)]
    public AttachInputType? Type { get; init; }

    [Id(2)]
    public NestedContainerId? ContainerId { get; init; }

    [Id(3)]
    public ProcessIo? ProcessIo { get; init; }
}

[WireEnum]
internal enum AttachInputType
{
    Unknown = 0,
    ContainerId = 1,
    ProcessIo = 2,
}

/// <summary>One record of a session's input or output (mesos.agent.ProcessIO).</summary>
[Message]
internal sealed record ProcessIo
{
    [Id(1)]
    public ProcessIoType? Type { get; init; }

    [Id(2)]
    public ProcessData? Data { get; init; }

    [Id(3)]
    public ProcessControl? Control { get; init; }

    public static ProcessIo Of(ProcessDataType stream, ReadOnlySpan<byte> bytes) =>
        new() { Type = ProcessIoType.Data, Data = new() { Type = stream, Data = [.. bytes] } };

    public static ProcessIo Of(TtyInfo terminal) =>
        new() { Type = ProcessIoType.Control, Control = new() { Type = ProcessControlType.TtyInfo, TtyInfo = terminal } };

    public static ProcessIo HeartbeatOf(TimeSpan interval) => new()
    {
        Type = ProcessIoType.Control,
        Control = new() { Type = ProcessControlType.Heartbeat, Heartbeat = new() { Interval = interval } },
    };
}

[WireEnum]
internal enum ProcessIoType
{
    Unknown = 0,
    Data = 1,
    Control = 2,
}

[Message]
internal sealed record ProcessData
{
    [Id(1)]
    public ProcessDataType? Type { get; init; }

    /// <summary>Empty data closes the standard input.</summary>
    [Id(2)]
    public ImmutableArray<byte> Data { get; init; } = [];
}

[WireEnum]
internal enum ProcessDataType
{
    Unknown = 0,
    Stdin = 1,
    Stdout = 2,
    Stderr = 3,
}

[Message]
internal sealed record ProcessControl
{
    [Id(1)]
    public ProcessControlType? Type { get; init; }

    [Id(2)]
    public TtyInfo? TtyInfo { get; init; }

    [Id(3)]
    public ProcessHeartbeat? Heartbeat { get; init; }
}

[WireEnum]
internal enum ProcessControlType
{
    Unknown = 0,
    TtyInfo = 1,
    Heartbeat = 2,
}

[Message]
internal sealed record ProcessHeartbeat
{
    [Id(1)]
    public TimeSpan? Interval { get; init; }
}

[Message]
internal sealed record ContainerEndPart
{
    /// <summary>As <c>waitpid</c> gives it; null if the status was lost.</summary>
    [Id(1)]
    public int? ExitStatus { get; init; }

    /// <summary>Set with <see cref="Reason"/> if the agent has ended the container.</summary>
    [Id(2)]
    public TaskState? State { get; init; }

    [Id(3)]
    public TaskStatusReason? Reason { get; init; }

    [Id(4)]
    public TaskResourceLimitation? Limitation { get; init; }

    [Id(5)]
    public string? Message { get; init; }
}
