using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>The ways to stop an agent that also end its checkpointing tasks.</summary>
public sealed class AgentExitTests
{
    private static readonly FrameworkInfo Checkpointing = new() { Name = "kept", Checkpoint = true };

    [Fact]
    public async Task Sigusr1_ends_the_tasks_and_unregisters_the_agent()
    {
        await using var tasks = new MarkedTasks();
        await using var cluster = await TestCluster.Start(1, "--max_slave_ping_timeouts=100");
        await using var framework = await TestFramework.Subscribe(cluster.Master, Checkpointing);
        var executor = $"exec python3 {Path.Combine(Repository.Root, "tests/Cluster/executor.py")}";
        await framework.Launch(TestFramework.Command("command", tasks.Sleep()), TestFramework.OfExecutor("custom", executor, "run"));
        var slave = (await framework.Reaches("command", TaskState.Running)).SlaveId;
        await framework.Reaches("custom", TaskState.Running);

        cluster.Agents[0].Signal("USR1");

        Assert.Equal(0, await cluster.Agents[0].Exit());
        Assert.Equal(0, tasks.Count);
        Assert.Equal(slave, (await framework.Sees<SchedulerEvent.SlaveLost>()).SlaveId);
        await framework.End(["command", "custom"]);
        Assert.Equal([TaskState.Killed, TaskState.Killed], framework.EndsOf("command").Concat(framework.EndsOf("custom")));
        await cluster.RestartAgent(0);
        await framework.Offer(offer => offer.SlaveId != slave);
    }

    [Fact, Trait("Category", "Long")]
    public async Task After_sigusr1_the_agent_refuses_tasks_while_it_awaits_acknowledgements()
    {
        await using var tasks = new MarkedTasks();
        await using var cluster = await TestCluster.Start(1, "--allocation_interval=100ms");
        await using var framework = await TestFramework.Subscribe(cluster.Master, Checkpointing, new() { AutoAcknowledge = false });
        await framework.Launch(TestFramework.Command("early", tasks.Sleep()));
        framework.Scheduler.Acknowledge((await framework.Sees<SchedulerEvent.TaskUpdated>()).Update);

        cluster.Agents[0].Signal("USR1");
        await framework.Reaches("early", TaskState.Killed);
        await framework.Launch(TestFramework.Command("late", "true"));

        Assert.EndsWith("is shutting down", (await framework.Reaches("late", TaskState.Failed)).Message, StringComparison.Ordinal);
        foreach (var told in framework.Events.OfType<SchedulerEvent.TaskUpdated>()) framework.Scheduler.Acknowledge(told.Update);
        Assert.Equal(0, await cluster.Agents[0].Exit());
    }

    [Theory, Trait("Category", "Long")]
    [InlineData("USR1", "false"), InlineData("TERM", "true"), InlineData("HUP", "true")]
    public async Task Tasks_that_ignore_sigterm_end_while_the_masters_are_down(string signal, string killsTasks)
    {
        await using var tasks = new MarkedTasks();
        await using var cluster = await TestCluster.Start(0);
        var agent = await cluster.StartAgent($"--kill_tasks_on_exit={killsTasks}");
        await using var framework = await TestFramework.Subscribe(cluster.Master, Checkpointing);
        await framework.Launch(TestFramework.Command("deaf", "trap '' TERM; " + tasks.Sleep()));
        await framework.Reaches("deaf", TaskState.Running);
        await cluster.Silo.Kill9();

        agent.Signal(signal);

        Assert.Equal(0, await agent.Exit());
        Assert.Equal(0, tasks.Count);
    }
}
