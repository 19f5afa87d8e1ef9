using MesosOrleans.Slaves;

namespace MesosOrleans.Links;

/// <summary>Makes one attempt to connect to the gateways of the silos that <paramref name="master"/> names.</summary>
internal delegate Task<IGateway> GatewayConnector(string master, CancellationToken cancel);

/// <summary>The agent has no way to its cluster, and an operator should hear why.</summary>
internal sealed class GatewayUnavailableException(string reason)
    : IOException($"the cluster offers no links, and the agent cannot reach its gateways: {reason}");

/// <summary>An agent's Orleans client, which it uses while the cluster offers no links.</summary>
internal interface IGateway : IAsyncDisposable
{
    /// <inheritdoc cref="Connection.MasterConnection.Changed"/>
    event Action? Changed;

    /// <inheritdoc cref="Connection.MasterConnection.Lost"/>
    event Action? Lost;

    IMasterCalls Calls { get; }

    string ClusterId { get; }

    /// <inheritdoc cref="Connection.MasterConnection.Masters"/>
    IReadOnlyList<Uri> Masters { get; }

    /// <summary>True if the client has ended for good, so that the agent needs another.</summary>
    bool HasEnded { get; }

    /// <inheritdoc cref="IMasterTransport.Refusal"/>
    string? Refusal { get; }

    /// <inheritdoc cref="IMasterTransport.Listen"/>
    void Listen(IAgentObserver agent);

    /// <inheritdoc cref="IMasterTransport.Doubt"/>
    void Doubt();
}
