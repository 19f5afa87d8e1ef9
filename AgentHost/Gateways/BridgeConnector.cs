using MesosOrleans.Links;

namespace MesosOrleans.AgentHost.Gateways;

/// <summary>
/// Starts bridges less and less often while they fail, because each takes a second of CPU from the tasks. In between it repeats the last
/// failure at once, so the agent goes on asking for a link.
/// </summary>
internal sealed class BridgeConnector(GatewayConnector start, TimeProvider time)
{
    /// <summary>The longest pause stays well below the time after which the masters give an agent up.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan PauseStep = TimeSpan.FromSeconds(2);

    private TimeSpan _pause;
    private long _failedAt;
    private string _problem = "";

    public async Task<IGateway> Connect(string master, CancellationToken cancel)
    {
        if (time.GetElapsedTime(_failedAt) < _pause)
        {
            throw new GatewayUnavailableException(_problem);
        }

        try
        {
            var gateway = await start(master, cancel);
            _pause = TimeSpan.Zero;
            return gateway;
        }
        catch (Exception e) when (e is IOException or TimeoutException)
        {
            _pause = _pause < PauseMax ? _pause + PauseStep : PauseMax;
            _failedAt = time.GetTimestamp();
            _problem = e.Message;
            throw new GatewayUnavailableException(_problem);
        }
    }
}
