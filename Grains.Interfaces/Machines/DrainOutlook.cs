using System.Collections.Immutable;

namespace MesosOrleans.Machines;

/// <summary>How the planner would answer a drain now.</summary>
/// <param name="Refusal">Why it would refuse the drain, or null.</param>
/// <param name="Waits">Why each machine that the budget has no room for would wait, by its name.</param>
[GenerateSerializer, Immutable, Alias("mesos.DrainOutlook")]
internal sealed record DrainOutlook([property: Id(0)] string? Refusal, [property: Id(1)] ImmutableDictionary<string, string> Waits);
