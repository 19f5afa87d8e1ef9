using System.Collections.Immutable;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>Resources of one slave that one framework may use now (mesos.Offer). It lives in the slave's ledger and ends by accept, decline or rescind.</summary>
[GenerateSerializer, Immutable, SuppressReferenceTracking, Alias("mesos.Offer"), Message, Sparse]
public sealed record Offer
{
    /// <summary>Names it when it is accepted or declined.</summary>
    [Id(1)]
    public required OfferId Id { get; init; }

    /// <summary>Whom it is for.</summary>
    [Id(2)]
    public required FrameworkId FrameworkId { get; init; }

    /// <summary>Whose resources they are.</summary>
    [Id(3)]
    public required SlaveId SlaveId { get; init; }

    /// <summary>The slave's host name.</summary>
    [Id(4)]
    public required string Hostname { get; init; }

    /// <summary>What may be used.</summary>
    [Id(5)]
    public required Resources Resources { get; init; }

    /// <summary>The slave's attributes.</summary>
    [Id(7)]
    public Attributes Attributes { get; init; } = Attributes.Empty;

    /// <summary>Executors of the framework that run on the slave already.</summary>
    [Id(6)]
    public ImmutableArray<ExecutorId> ExecutorIds { get; init; } = [];

    /// <summary>The maintenance that is scheduled for the agent's machine, if any.</summary>
    [Id(9)]
    public Unavailability? Unavailability { get; init; }

    /// <summary>The agent's region and zone, if it has them.</summary>
    [Id(11)]
    public DomainInfo? Domain { get; init; }

    /// <summary>The agent is in another region than the masters.</summary>
    [Id(110)]
    internal bool IsRemote { get; init; }

    /// <inheritdoc cref="SlaveInfo.LacksUserNamespaces"/>
    [Id(111)]
    internal bool LacksUserNamespaces { get; init; }

    /// <summary>The slave's session that it belongs to; an accept carries it back. Ours, not of Mesos.</summary>
    [Id(100)]
    public Sessions.Epoch SlaveEpoch { get; init; }

    /// <summary>The address of the slave's agent as text; null if it did not say. Ours.</summary>
    [Id(101)]
    public string? Ip { get; init; }

    /// <summary>The port of the agent's HTTP endpoints. Ours.</summary>
    [Id(102)]
    public int Port { get; init; }

    /// <summary>As which of its roles the framework is offered it. Ours; Mesos 1.x has it as <c>allocation_info</c>.</summary>
    [Id(103)]
    public string Role { get; init; } = Resource.AnyRole;

    /// <summary>The agent is one of Mesos, on which the silos cannot make reservations or volumes.</summary>
    [Id(104)]
    internal bool IsOfMesosAgent { get; init; }
}

/// <summary>What shall not be offered again for a while after a decline, or what a launch left over (mesos.Filters).</summary>
[GenerateSerializer, Immutable, Alias("mesos.Filters"), Message]
public sealed record Filters
{
    /// <summary>The 5 seconds that hold when a scheduler says nothing (rule 7.7).</summary>
    public static readonly Filters Default = new();

    /// <summary>Offer it again as soon as there is reason to.</summary>
    public static readonly Filters None = new() { RefuseSeconds = 0 };

    /// <summary>Seconds. 0: no filter. Negative, not a number or beyond 292 years: 5 s.</summary>
    [Id(1)]
    public double RefuseSeconds { get; init; } = 5;
}
