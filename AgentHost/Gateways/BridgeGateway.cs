using System.Text.Json;
using MesosOrleans.Links;
using MesosOrleans.Slaves;

namespace MesosOrleans.AgentHost.Gateways;

/// <summary>
/// The native agent's way to the gateways. If the agent replaced itself with the managed build instead, one old silo would end the tasks
/// of all frameworks that do not checkpoint.
/// </summary>
internal sealed class BridgeGateway : IGateway
{
    private static readonly Uri Address = new("bridge://gateways/");

    private readonly AgentReceivers _receivers = new();
    private readonly BridgeProcess _process;
    private readonly ILoggerFactory _logging;
    private readonly SiloLink _link;
    private volatile BridgeStatus? _status;

    private BridgeGateway(BridgeProcess process, ILoggerFactory logging)
    {
        _process = process;
        _logging = logging;
        _link = new SiloLink(Address, process.Channel, _receivers, () => Changed?.Invoke());
    }

    public event Action? Changed;

    public event Action? Lost;

    public IMasterCalls Calls => _link;

    public string ClusterId => _status!.ClusterId;

    public IReadOnlyList<Uri> Masters => _status!.Masters;

    public string? Refusal => _status!.Refusal;

    public bool HasEnded => !_link.IsOpen;

    public static async Task<IGateway> Connect(BridgeSettings settings, ILoggerFactory logging, CancellationToken cancel)
    {
        var gateway = new BridgeGateway(BridgeProcess.Start(), logging);
        try
        {
            await gateway.Start(settings).WaitAsync(cancel);
            return gateway;
        }
        catch
        {
            await gateway.DisposeAsync();
            throw;
        }
    }

    public void Listen(IAgentObserver agent) => _receivers.Session = agent;

    public void Doubt() => _ = _link.Channel.Notify(BridgeProtocol.Doubt, true);

    public async ValueTask DisposeAsync() => await _process.Kill();

    private async Task Start(BridgeSettings settings)
    {
        _ = _link.Receive();
        var json = JsonSerializer.Serialize(settings, BridgeJson.Default.BridgeSettings);
        try
        {
            Apply(await _link.Channel.Call(BridgeProtocol.Connect, json));
        }
        catch (LinkException) when (HasEnded)
        {
            throw new LinkException("the gateway bridge has exited, and the agent's standard error says why");
        }

        _ = Watch();
    }

    private async Task Watch()
    {
        try
        {
            while (!HasEnded)
            {
                Apply(await _link.Channel.Call(BridgeProtocol.Watch, true));
            }
        }
        catch (Exception e)
        {
            // The agent hears of the closed channel, and starts another bridge.
            _link.Channel.Close(e.Message);
        }
    }

    private void Apply(string json)
    {
        var status = JsonSerializer.Deserialize(json, BridgeJson.Default.BridgeStatus)!;
        _status = status;
        foreach (var line in status.Log)
        {
            _logging.CreateLogger(line.Category).Log(line.Level, line.EventId, line.Text, exception: null, static (text, _) => text);
        }

        if (status.HasChanged)
        {
            Changed?.Invoke();
        }

        if (status.WasLost)
        {
            Lost?.Invoke();
        }
    }
}
