using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Migration;

public sealed class MesosAgentTests(MesosAgentTests.Fixture fixture) : IClassFixture<MesosAgentTests.Fixture>
{
    private static readonly HttpClient Http =
        new() { DefaultRequestHeaders = { { "Authorization", BasicHeader.Write(GuardedCluster.Ada) } } };

    private TestCluster Cluster => fixture.Cluster;

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_agent_runs_a_task_carries_messages_is_drained_and_is_shut_down_when_gone(bool isLegacy)
    {
        await using var slave = await LogIn(isLegacy);
        await slave.AskForId();
        await slave.Register();
        Assert.Equal(slave.Id, (await slave.Peer.Receive(SlaveMessages.SlaveRegistered)).SlaveId);
        await using var driver = new TestDriver(Cluster.Master);
        await driver.Register();

        var run = await slave.Run(driver, TestFramework.OfExecutor("t", "executor", ""));
        var message = new FrameworkDataMessage(slave.Id, driver.Id, run.Task.Executor!.ExecutorId, [7]);
        await slave.Peer.Send(TaskMessages.ExecutorToFramework, message);
        await driver.Peer.Send(TaskMessages.FrameworkToExecutor, await driver.Peer.Receive(TaskMessages.ExecutorToFramework));
        Assert.Equal(7, (await slave.Peer.Receive(TaskMessages.FrameworkToExecutor)).Data.Single());
        Assert.Equal($"master@{Cluster.Master}", run.Pid);

        await Call("drain_agent", slave.Id, """ "mark_gone": true """);
        // The removal may overtake the last acknowledgement.
        Assert.Equal(TaskStatusReason.SlaveDraining, (await slave.ObeyKill(driver, "t", awaitsAcknowledgement: false)).Reason);
        Assert.Contains("removed", (await slave.Peer.Receive(SlaveMessages.Shutdown)).Message);
    }

    [Fact]
    public async Task A_volume_is_offered_and_used_but_never_destroyed()
    {
        var volume = Resources.Of(Resource.Scalar("disk", 64_000).Reserve(new("db", null)).AsVolume("data", "data"));
        await using var slave = await LogIn(isLegacy: false);
        slave.Held = slave.Held with { CheckpointedResources = volume };
        await slave.Register();
        await using var driver = new TestDriver(Cluster.Master);
        await driver.Register(TestDriver.Plain with { Role = "db" });

        await driver.Accept(await slave.Offer(driver, volume), OperationMessage.Of(OfferOperation.Destroy(volume)));
        await Cluster.Silo.Says("does not support reservations and volumes");
        var task = TestFramework.Command("t", "true");
        var run = await slave.Run(driver, task with { Resources = task.Resources + volume });

        Assert.Equal((volume, "db"), (run.Task.Resources.Volumes, run.Task.AllocatedRole));
        Assert.DoesNotContain(slave.Peer.Counts.Keys, name => name.Contains("Checkpoint") || name.Contains("Operation"));
    }

    [Fact]
    public async Task An_agent_is_left_alone_while_it_is_not_authenticated_or_belongs_to_another_cluster()
    {
        var captured = CapturedMessage.Read("10").Single(it => it.Name == SlaveMessages.ReregisterSlave.Name);
        await using var slave = new TestSlave(Cluster.Master, isLegacy: true);

        await slave.Peer.Send(captured.Name, captured.Body);
        await Cluster.Silo.Says($"{slave.Peer.Pid} is not served: it is not authenticated");
        Assert.True(await slave.Peer.LogIn(GuardedCluster.Agents));
        await slave.Peer.Send(captured.Name, captured.Body);
        await Cluster.Silo.Says("import that cluster with 'mesos migrate'");

        Assert.All(slave.Peer.Counts.Keys, name => Assert.Contains("Authentication", name));
    }

    [Fact]
    public async Task Another_principal_cannot_take_the_ID_of_an_agent()
    {
        await using var slave = await LogIn(isLegacy: false);
        await slave.Register();
        await using var other = new TestSlave(Cluster.Master, isLegacy: false);
        Assert.True(await other.Peer.LogIn(GuardedCluster.Bob));

        await other.Peer.Send(SlaveMessages.ReregisterSlave, slave.Held);

        await Cluster.Silo.Says($"agent {slave.Id} belongs to another principal");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_agent_that_the_ACLs_refuse_is_neither_admitted_nor_shut_down(bool hasId)
    {
        await using var slave = new TestSlave(Cluster.Master, isLegacy: false);
        Assert.True(await slave.Peer.LogIn(GuardedCluster.Ada));
        var returning = slave.Held with { Slave = slave.Held.Slave with { Id = new("refused") } };

        await (hasId ? slave.Peer.Send(SlaveMessages.ReregisterSlave, returning) : slave.AskForId());

        await Cluster.Silo.Says($"{slave.Peer.Pid}: --acls does not allow register_agents to ada");
        Assert.DoesNotContain(slave.Held.Slave.Hostname, (await Cluster.Get("/registrar(1)/registry")).ToJsonString());
        Assert.All(slave.Peer.Counts.Keys, name => Assert.Contains("Authentication", name));
    }

    private async Task<TestSlave> LogIn(bool isLegacy)
    {
        var slave = new TestSlave(Cluster.Master, isLegacy);
        Assert.True(await slave.Peer.LogIn(GuardedCluster.Agents));
        return slave;
    }

    private async Task Call(string name, SlaveId agent, string fields)
    {
        var call = $$"""{"type": "{{name.ToUpperInvariant()}}", "{{name}}": {"agent_id": {"value": "{{agent}}"}, {{fields}} } }""";
        using var body = new StringContent(call, null, "application/json");
        using var answer = await Http.PostAsync(new Uri($"http://{Cluster.Master}/api/v1"), body);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    public sealed class Fixture : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();

        public TestCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Cluster = await TestCluster.Start(
            0, "--authenticate_slaves", $"--credentials={GuardedCluster.Write(_folder.Path)}", "--allocation_interval=50ms",
            """--acls={"register_agents": [{"principals": {"values": ["ada"]}, "agents": {"type": "NONE"}}]}""");

        public async ValueTask DisposeAsync()
        {
            await Cluster.DisposeAsync();
            _folder.Dispose();
        }
    }
}
