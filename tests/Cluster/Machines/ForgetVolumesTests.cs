using System.Net;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Machines;

public sealed class ForgetVolumesTests
{
    private const string Acls = """{"run_machine_actions": [{"principals": {"values": ["bob"]}, "agents": {"type": "NONE"}}]}""";

    [Fact]
    public async Task Only_a_principal_who_may_run_actions_can_make_repair_forget_volumes()
    {
        const string Route = "/machines/undrain", Forget = """{"machines": ["m0"], "forget_volumes": true}""";
        using var folder = new TemporaryFolder();
        await using var cluster = await TestCluster.Start(0, $"--credentials={GuardedCluster.Write(folder.Path)}", $"--acls={Acls}");
        await cluster.StartAgent("--hostname=m0");
        var api = new MachinesApi(cluster.Master);

        await Eventually.Holds("a plain undrain is accepted", async () =>
            (await api.Send("POST", Route, """{"machines": ["m0"]}""", GuardedCluster.Bob)).Status == HttpStatusCode.OK);
        Assert.Equal(HttpStatusCode.Forbidden, (await api.Send("POST", Route, Forget, GuardedCluster.Bob)).Status);
        Assert.Equal(HttpStatusCode.OK, (await api.Send("POST", Route, Forget, GuardedCluster.Ada)).Status);
    }
}
