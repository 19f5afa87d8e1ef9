using MesosOrleans.Connection;
using MesosOrleans.Slaves;

namespace MesosOrleans.Links;

/// <summary>An Orleans client in this process.</summary>
internal sealed class ClientGateway(MasterConnection connection) : IGateway
{
    private readonly GatewayTransport _transport = new(connection);

    public event Action? Changed
    {
        add => connection.Changed += value;
        remove => connection.Changed -= value;
    }

    public event Action? Lost
    {
        add => connection.Lost += value;
        remove => connection.Lost -= value;
    }

    public IMasterCalls Calls => _transport;

    public string ClusterId => connection.ClusterId;

    public IReadOnlyList<Uri> Masters => connection.Masters;

    public string? Refusal => connection.Refusal;

    public bool HasEnded => false;

    public static GatewayConnector Connector(MasterConnectionOptions options) => (master, cancel) => Connect(master, options, cancel);

    public static async Task<IGateway> Connect(string master, MasterConnectionOptions options, CancellationToken cancel) =>
        new ClientGateway(await MasterConnection.Connect(master, options with { Wait = false }, cancel));

    public void Listen(IAgentObserver agent) => _transport.Listen(agent);

    public void Doubt() => connection.Doubt();

    public ValueTask DisposeAsync() => connection.DisposeAsync();
}
