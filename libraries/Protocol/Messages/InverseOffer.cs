using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>Asks a framework to leave an agent before its maintenance (mesos.v1.InverseOffer). It covers all resources there.</summary>
[GenerateSerializer, Immutable, Alias("mesos.InverseOffer")]
public sealed record InverseOffer
{
    /// <summary>Names the inverse offer when it is answered or rescinded.</summary>
    [Id(1)]
    public required OfferId Id { get; init; }

    /// <summary>The framework that is asked.</summary>
    [Id(3)]
    public required FrameworkId FrameworkId { get; init; }

    /// <summary>The agent to leave.</summary>
    [Id(4)]
    public required SlaveId SlaveId { get; init; }

    /// <summary>The planned maintenance.</summary>
    [Id(5)]
    public required Unavailability Unavailability { get; init; }

    /// <summary>The agent's machine.</summary>
    [Id(100)]
    public required MachineId Machine { get; init; }

    /// <summary>The port of the agent's HTTP endpoints.</summary>
    [Id(101)]
    public int Port { get; init; }
}

/// <summary>An <see cref="InverseOffer"/> as the HTTP APIs send it.</summary>
[Message]
internal sealed record InverseOfferMessage(
    [property: Id(1)] OfferId Id, [property: Id(3)] FrameworkId FrameworkId, [property: Id(5)] Unavailability Unavailability)
{
    [Id(2)]
    public UrlMessage? Url { get; init; }

    [Id(4)]
    public SlaveId? SlaveId { get; init; }

    public static InverseOfferMessage Of(InverseOffer offer) =>
        new(offer.Id, offer.FrameworkId, offer.Unavailability) { SlaveId = offer.SlaveId };
}
