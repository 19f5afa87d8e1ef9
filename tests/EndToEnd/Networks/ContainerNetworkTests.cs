using MesosOrleans.Protocol;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Networks;

public sealed class ContainerNetworkTests
{
    [Fact]
    public async Task A_task_on_a_named_network_reports_its_own_address_also_after_a_restart_of_its_agent()
    {
        await using var engine = new DockerEngine { HasOwnNetwork = true };
        await engine.InitializeAsync();
        await using var creation = TestProgram.StartCommand(
            ["docker", "-H", $"unix://{engine.Socket}", "network", "create", "--subnet=192.0.2.0/24", "backend"]);
        Assert.True(await creation.Exit() == 0, creation.Output);
        string[] flags = ["--containerizers=docker,mesos", $"--docker_socket={engine.Socket}", "--executor_reregistration_timeout=1mins"];
        await using var cluster = await TestCluster.Start(0);
        var agent = await cluster.StartAgent(flags);
        await using var framework = await TestFramework.Subscribe(cluster.Master, new() { Name = "networks", Checkpoint = true });

        await framework.Launch(TestFramework.Command("t", "sleep 600", "cpus:0.1;mem:32") with
        {
            Container = new()
            {
                Type = ContainerType.Docker,
                Docker = new() { Image = DockerEngine.Image["docker:///".Length..], Network = DockerNetwork.User },
                NetworkInfos = [new() { Name = "backend" }],
            },
        });
        Assert.Equal(["192.0.2.2"], await Addresses(TaskState.Running));

        await agent.Kill9();
        await cluster.RestartAgent(0, flags);
        framework.Scheduler.Kill(new TaskId("t"));
        Assert.Equal(["192.0.2.2"], await Addresses(TaskState.Killed));
        await Eventually.Holds("the container is gone", async () => await engine.Count() == 0);

        async Task<IEnumerable<string?>> Addresses(TaskState state) =>
            (await framework.Reaches("t", state)).ContainerStatus!.NetworkInfos.SelectMany(it => it.IpAddresses).Select(it => it.IpAddress);
    }
}
