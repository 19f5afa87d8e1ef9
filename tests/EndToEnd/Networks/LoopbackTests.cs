using MesosOrleans.Protocol;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Networks.NetworkScene;

namespace MesosOrleans.Tests.EndToEnd.Networks;

/// <summary>No container reaches a server on its machine's loopback, although the device between them has <c>route_localnet</c>.</summary>
public sealed class LoopbackTests
{
    private const string Server = "cd $MESOS_SANDBOX; echo open > index.html; exec busybox httpd -f -p 80";

    [Theory, InlineData("bridge"), InlineData("ptp")]
    public async Task A_CNI_network_with_a_port_mapping_does_not_open_the_loopback(string plugin)
    {
        await using var scene = await Start();
        await using var framework = await scene.Subscribe();
        scene.Define("own.conflist", $$$"""
            {'name':'own','cniVersion':'1.0.0','plugins':[
              {'type':'{{{plugin}}}','isGateway':true,
               'ipam':{'type':'host-local','subnet':'10.1.0.0/24','routes':[{'dst':'0.0.0.0/0'}],'dataDir':'LEASES'}},
              {'type':'portmap','capabilities':{'portMappings':true}}]}
            """);
        await framework.Launch(TaskOn("web", Server, null, On("own", (31000, 80))));
        Assert.Equal("open", await scene.Page(31000));
        Assert.Equal("open", await scene.Shell("busybox wget -qO- 127.0.0.1:31000"));

        await IsKeptOut(scene, $"{Assert.Single(Directory.GetDirectories($"{scene.Folder}/AgentHost/meta/networks"))}/net");
    }

    [Fact]
    public async Task Dockers_bridge_without_the_userland_proxy_does_not_open_the_loopback()
    {
        await using var scene = await Start();
        await using var engine = new DockerEngine { On = scene.Machine, Flags = ["--userland-proxy=false"] };
        await engine.InitializeAsync();
        await scene.RestartAgent("--containerizers=docker,mesos", $"--docker_socket={engine.Socket}");
        await using var framework = await scene.Subscribe();
        var task = TestFramework.Command("docker", "sleep 600") with
        {
            Container = new()
            {
                Type = ContainerType.Docker,
                Docker = new() { Image = "mesos-test/busybox:1", Network = DockerNetwork.Bridge },
            },
        };
        await framework.Launch(task);
        Assert.Equal(TaskState.Running, (await framework.Reaches("docker", TaskState.Running)).State);

        await IsKeptOut(scene, Assert.Single(Directory.GetFiles($"{Path.GetDirectoryName(engine.Socket)}/exec/netns")));

        framework.Scheduler.Kill(task.TaskId);
        await framework.Reaches("docker", TaskState.Killed);
    }

    private static async Task IsKeptOut(NetworkScene scene, string container)
    {
        const string Ask = "busybox nc -w 1 127.0.0.1 8099 < /dev/null 2> /dev/null && echo reached || echo refused";
        await using var server =
            TestProgram.StartCommand([.. scene.Machine.Enter, "busybox", "httpd", "-f", "-p", "127.0.0.1:8099", "-h", scene.Plugins]);
        await Eventually.Holds("the machine reaches its own server", async () => await scene.Shell(Ask) == "reached");

        // Without a loopback address of its own, the container sends such packets to its gateway.
        const string Reroute = "ip -4 address flush dev lo; echo 1 > /proc/sys/net/ipv4/conf/eth0/route_localnet";
        Assert.Equal("refused", await scene.Shell($"nsenter --net={container} sh -c '{Reroute}; {Ask}'"));
        Assert.Matches(@"^\[[1-9]\d*:\d+\] -A PREROUTING -d 127", await scene.Shell("iptables-save -c -t mangle | grep DROP"));
    }
}
