using MesosOrleans.AgentHost.Gateways;
using MesosOrleans.Links;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Links;

public sealed class BridgeConnectorTests
{
    [Fact]
    public async Task A_bridge_that_keeps_failing_is_started_less_and_less_often_and_each_failure_names_the_cause()
    {
        var time = new FakeTimeProvider();
        var begin = time.GetTimestamp();
        List<double> starts = [];
        var connector = new BridgeConnector(Fail, time);

        for (var second = 0; second <= 150; second++)
        {
            var failure = await Assert.ThrowsAsync<GatewayUnavailableException>(() => connector.Connect("silo", CancellationToken.None));
            Assert.EndsWith("the port is closed", failure.Message, StringComparison.Ordinal);
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal([0, 2, 6, 12, 20, 30, 42, 56, 72, 90, 110, 130, 150], starts);

        Task<IGateway> Fail(string master, CancellationToken cancel)
        {
            starts.Add(time.GetElapsedTime(begin).TotalSeconds);
            throw new LinkException("the port is closed");
        }
    }
}
