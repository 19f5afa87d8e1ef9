using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>mesos.agent.Call.LaunchContainer.</summary>
[Message]
internal sealed record LaunchContainerCall([property: Id(1)] NestedContainerId ContainerId)
{
    [Id(2)]
    public CommandInfo? Command { get; init; }

    [Id(3)]
    public Resources Resources { get; init; } = Resources.Empty;

    [Id(4)]
    public ContainerInfo? Container { get; init; }

    [Id(5), Wire(IsMap = true)]
    public ImmutableArray<TaskLimit> Limits { get; init; } = [];
}

/// <summary>mesos.agent.Call.GetContainers. An agent has no standalone containers to show.</summary>
[Message]
internal sealed record GetContainersCall
{
    [Id(1)]
    public bool? ShowNested { get; init; }
}

/// <summary>mesos.agent.Call.PruneImages.</summary>
[Message]
internal sealed record PruneImagesCall
{
    [Id(1)]
    public ImmutableArray<ContainerImage> ExcludedImages { get; init; } = [];
}
