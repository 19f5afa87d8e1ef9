using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>Back pressure from an agent that answers its pings and takes nothing: 50,000 commands wait in its slave's grain, as many calls in the framework's, and the rest with the scheduler.</summary>
public sealed class DeafAgentTests
{
    private static readonly TaskId Stuck = new("stuck");

    [Fact]
    public async Task An_agent_that_takes_nothing_holds_up_only_a_framework_that_floods_it_and_gets_all_in_the_end()
    {
        var (cancel, kills) = (TestContext.Current.CancellationToken, 0);
        await using var cluster = await TestCluster.Start(agents: 0);
        await using var connection = await MasterConnection.Connect(cluster.Master, cancel: cancel);
        var deaf = new RogueAgent(command => kills += command is AgentCommand.Kill ? 1 : 0) { IsDeaf = true };
        await Register(connection, deaf);
        await using var flooder = await TestFramework.Subscribe(cluster.Master, new FrameworkInfo { Name = "flooder" });
        await flooder.Launch(TestFramework.Command(Stuck.Value, "true", "cpus:1;mem:64"));
        await using var healthy = new PlayedAgent(connection);

        // More than the slave's grain takes: its calls to other slaves go on.
        Kill(flooder, 60_000);
        await flooder.Launch(TestFramework.Command("elsewhere", "true"));
        Assert.Equal(TaskState.Running, (await flooder.Reaches("elsewhere", TaskState.Running)).State);

        // And more than both take: then it is not heard, and others are.
        flooder.Scheduler.Suppress();
        Kill(flooder, 38_000);
        Ask(flooder, "within");
        Kill(flooder, 4_000);
        Ask(flooder, "beyond");
        await flooder.Until("the first answer", () => IsAnswered(flooder, "within"));
        await using var other = await TestFramework.Subscribe(cluster.Master, new FrameworkInfo { Name = "other" });
        await cluster.StartAgent();
        await other.Launch(TestFramework.Command("beside", "true", "cpus:2;mem:64"));
        Assert.Equal(TaskState.Finished, (await other.Reaches("beside", TaskState.Finished)).State);
        Assert.False(IsAnswered(flooder, "beyond"));

        deaf.IsDeaf = false;
        await flooder.Until("the second answer", () => IsAnswered(flooder, "beyond"));
        await Eventually.Holds("the agent has every kill", () => Task.FromResult(Volatile.Read(ref kills) >= 102_000));
        GC.KeepAlive(deaf);
    }

    private static async Task Register(MasterConnection connection, RogueAgent agent)
    {
        var info = new SlaveInfo { Hostname = "deaf", Resources = Resources.Parse("cpus:1;mem:64") };
        info = info with { Id = (await connection.Client.Registrar().Admit(Guid.NewGuid(), info)).SlaveId };
        var slave = connection.Client.Slave(info.Id!.Value);
        var answer = await slave.Register(new AgentRegistration { Info = info, Number = 1 }, connection.Client.CreateObjectReference<IAgentObserver>(agent));
        Assert.Equal(Receipt.Taken, await slave.Confirm(answer.Epoch));
    }

    private static void Kill(TestFramework framework, int times)
    {
        for (var i = 0; i < times; i++)
        {
            framework.Scheduler.Kill(Stuck);
        }
    }

    /// <summary>Of a task on a slave that there is not: the answer shows that all calls before were heard.</summary>
    private static void Ask(TestFramework framework, string task) =>
        framework.Scheduler.Reconcile(new TaskStatus { TaskId = new TaskId(task), SlaveId = new SlaveId("none"), State = TaskState.Running });

    private static bool IsAnswered(TestFramework framework, string task) =>
        framework.Events.OfType<SchedulerEvent.TaskUpdated>().Any(told => told.Update.Status.TaskId.Value == task);
}
