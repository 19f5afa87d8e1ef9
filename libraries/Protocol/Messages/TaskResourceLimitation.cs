using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>The limit that a task exceeded (mesos.TaskResourceLimitation).</summary>
[GenerateSerializer, Immutable, Alias("mesos.TaskResourceLimitation"), Message]
public sealed record TaskResourceLimitation
{
    /// <summary>The task's memory or disk.</summary>
    [Id(1)]
    public Values.Resources Resources { get; init; }
}
