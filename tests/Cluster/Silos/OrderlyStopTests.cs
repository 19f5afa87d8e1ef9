using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

public sealed class OrderlyStopTests(OwnedCluster cluster) : IClassFixture<OwnedCluster>
{
    [Fact]
    public async Task A_silo_that_is_told_to_stop_logs_no_error()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can act as other users");
        var api = new MarathonClient(cluster.Master);
        await api.Expect(201, "POST apps", """{"id": "/a", "cmd": "true", "cpus": 0.1, "mem": 32, "instances": 0}""");
        await cluster.Silo.Says("The service scheduler has subscribed");

        cluster.Silo.Signal("TERM");

        Assert.True(await cluster.Silo.Exit() == 0, cluster.Silo.Errors);
        Assert.DoesNotMatch(@"(?m)^E\d{4} .*", cluster.Silo.Errors);
    }
}
