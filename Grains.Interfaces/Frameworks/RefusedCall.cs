namespace MesosOrleans.Frameworks;

/// <summary>A call that the masters refused without a way to tell the scheduler.</summary>
[GenerateSerializer, Immutable, Alias("mesos.RefusedCall")]
internal sealed record RefusedCall([property: Id(0)] DateTimeOffset At, [property: Id(1)] string Reason);
