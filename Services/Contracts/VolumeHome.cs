namespace MesosOrleans.Services;

/// <summary>The one agent on which work with shared volumes can run.</summary>
/// <param name="AgentId">Null if there is none at present.</param>
/// <param name="Lack">What every other agent has, as in "no volume 'static', which is on a1".</param>
[GenerateSerializer, Immutable, Alias("mesos.VolumeHome")]
internal sealed record VolumeHome([property: Id(0)] string? AgentId, [property: Id(1)] string Lack);
