using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol.Libprocess;

/// <summary>The reservations and volumes in a Mesos agent's checkpoint (Mesos 1.11, <c>src/slave/state.proto</c>).</summary>
[Message]
internal sealed record ResourceStateMessage
{
    [Id(2)]
    public Resources Resources { get; init; } = Resources.Empty;
}
