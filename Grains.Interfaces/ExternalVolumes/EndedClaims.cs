using System.Collections.Immutable;

namespace MesosOrleans.ExternalVolumes;

/// <summary>The claims that have ended lately. Every change of a claim rewrites this record, so concurrent changes conflict.</summary>
/// <param name="GivenBack">A request that was delayed on its way must not take one of these again.</param>
/// <param name="Released">A person has ended these. An agent that still has one must stop its task.</param>
[GenerateSerializer, Immutable, Alias("mesos.EndedClaims")]
internal sealed record EndedClaims([property: Id(0)] ImmutableArray<Guid> GivenBack, [property: Id(1)] ImmutableArray<Guid> Released)
{
    public static EndedClaims None { get; } = new([], []);
}
