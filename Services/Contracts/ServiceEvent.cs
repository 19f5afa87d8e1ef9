using System.Collections.Immutable;

namespace MesosOrleans.Services;

[GenerateSerializer, Immutable, Alias("mesos.ServiceEvent")]
internal sealed record ServiceEvent
{
    [Id(0)]
    public ServiceEventType Type { get; init; }

    [Id(1)]
    public DateTimeOffset At { get; init; }

    /// <summary>Set unless the event is about a deployment.</summary>
    [Id(2)]
    public ServiceDefinition? Service { get; init; }

    [Id(3)]
    public ServiceTask? Task { get; init; }

    [Id(4)]
    public Deployment? Deployment { get; init; }

    [Id(5)]
    public string? ClientIp { get; init; }

    [Id(6)]
    public string? Uri { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.ServiceEvents")]
internal sealed record ServiceEvents
{
    [Id(0)]
    public ImmutableArray<ServiceEvent> Events { get => field.IsDefault ? [] : field; init; }

    [Id(1)]
    public long Cursor { get; init; }

    /// <summary>Events were lost in a failover, or the reader is too far behind. It must read the state again.</summary>
    [Id(2)]
    public bool Missed { get; init; }
}
