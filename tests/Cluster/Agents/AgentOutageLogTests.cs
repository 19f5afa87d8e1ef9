using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

public sealed class AgentOutageLogTests
{
    [Fact]
    public async Task An_agent_logs_the_end_of_an_outage_that_its_session_survives()
    {
        await using var cluster = await TestCluster.Start(1, "--slave_ping_timeout=1secs", "--max_slave_ping_timeouts=300");

        cluster.Silo.Signal("STOP");
        try
        {
            await cluster.Agents[0].Says("The masters have not answered yet");
        }
        finally
        {
            cluster.Silo.Signal("CONT");
        }

        await cluster.Agents[0].Says("The masters answer again");
        Assert.Equal(0, await cluster.Metric("master/slave_reregistrations"));
    }
}
