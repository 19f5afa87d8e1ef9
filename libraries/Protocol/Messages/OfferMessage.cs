using System.Collections.Immutable;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>An offer in the form of the scheduler API of Mesos 1.x (mesos.v1.Offer): with the agent's address, and with resources in the words that the framework understands.</summary>
[Message]
internal sealed record OfferMessage
{
    [Id(1)]
    public required OfferId Id { get; init; }

    [Id(2)]
    public required FrameworkId FrameworkId { get; init; }

    [Id(3)]
    public required SlaveId SlaveId { get; init; }

    [Id(4)]
    public required string Hostname { get; init; }

    /// <summary>Where its agent answers: there are clients that read the address of every offer.</summary>
    [Id(8)]
    public UrlMessage? Url { get; init; }

    [Id(5)]
    public ImmutableArray<ResourceMessage> Resources { get; init; } = [];

    [Id(7)]
    public Attributes Attributes { get; init; } = Attributes.Empty;

    [Id(6)]
    public ImmutableArray<ExecutorId> ExecutorIds { get; init; } = [];

    [Id(9)]
    public Unavailability? Unavailability { get; init; }

    [Id(10)]
    public AllocationMessage? AllocationInfo { get; init; }

    [Id(11)]
    public DomainInfo? Domain { get; init; }

    public static OfferMessage Of(Offer offer, string? allocatedTo, ResourceFormat format = ResourceFormat.Default) => new()
    {
        Id = offer.Id,
        FrameworkId = offer.FrameworkId,
        SlaveId = offer.SlaveId,
        Hostname = offer.Hostname,
        Unavailability = offer.Unavailability,
        Resources = ResourceMessage.Of(offer.Resources, allocatedTo, format),
        Attributes = offer.Attributes,
        Domain = offer.Domain,
        ExecutorIds = offer.ExecutorIds,
        AllocationInfo = allocatedTo is null ? null : new(allocatedTo),
    };
}

/// <summary>mesos.v1.URL.</summary>
[Message]
internal sealed record UrlMessage([property: Id(1)] string Scheme, [property: Id(2)] AddressMessage Address)
{
    [Id(3)]
    public string? Path { get; init; }
}
