using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>Names a secret of the task's role (mesos.Secret.Reference).</summary>
/// <param name="Name">The name that <c>mesos secret set</c> gave it.</param>
[GenerateSerializer, Immutable, Alias("mesos.Secret.Reference"), Message]
public sealed record SecretReference([property: Id(1)] string Name)
{
    /// <summary>Selects one entry of a secret that is a JSON object; null for the whole value.</summary>
    [Id(2)]
    public string? Key { get; init; }
}

/// <summary>The secrets that the masters send with a launch. The agent takes the values out before it stores the task.</summary>
[GenerateSerializer, Immutable, Alias("mesos.SecretDelivery")]
internal sealed record SecretDelivery([property: Id(0)] Guid Id, [property: Id(1)] ImmutableArray<DeliveredSecret> Items);

/// <summary>The task's statuses carry <paramref name="Version"/> as a label.</summary>
[GenerateSerializer, Immutable, Alias("mesos.DeliveredSecret")]
internal sealed record DeliveredSecret(
    [property: Id(0)] SecretReference Reference, [property: Id(1)] Label Version, [property: Id(2)] byte[]? Value);
