using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Executors;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Executors;

/// <summary>Task groups at the agent.</summary>
public sealed class AgentMachineGroupTests
{
    private readonly AConnection _connection = new();

    [Fact]
    public void A_group_comes_to_its_executor_as_a_whole()
    {
        var agent = new AnAgent();
        TaskInfo InGroup(string id) => AnAgent.TaskOf(id) with { Group = new TaskId("t1") };
        agent.Launch(InGroup("t1"), InGroup("t2"));
        agent.Started(1);
        agent.Subscribe(_connection);
        agent.Launch(AnAgent.TaskOf("t3"));
        agent.Deliver();

        Assert.Equal(["t1", "t2"], Assert.Single(_connection.Events.OfType<ExecutorEvent.LaunchGroup>()).Tasks.Select(task => task.TaskId.Value));
        Assert.Equal(["t3"], _connection.Launched);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_default_executor_that_never_got_its_group_is_shut_down_and_a_custom_one_stays(bool isDefault)
    {
        var (agent, task, second) = (new AnAgent(), AnAgent.TaskOf("t1"), new AConnection());
        var executor = isDefault ? task.Executor! with { Type = ExecutorType.Default, Command = CommandInfo.None } : task.Executor;
        agent.Launch(task with { Group = task.TaskId, Executor = executor });
        agent.Started(1);
        agent.Subscribe(_connection);
        agent.Deliver();
        Assert.Empty(_connection.Events.OfType<ExecutorEvent.Shutdown>());

        agent.Subscribe(second);
        agent.Deliver();

        Assert.Equal(isDefault, second.Events.OfType<ExecutorEvent.Shutdown>().Any());
    }

    [Fact]
    public void The_agents_own_executor_is_started_by_the_agents_own_command()
    {
        var task = AnAgent.TaskOf("t1");
        var start = Assert.Single(new AnAgent().Launch(task with { Group = task.TaskId, Executor = task.Executor! with { Type = ExecutorType.Default, Command = CommandInfo.None } }).Actions.OfType<AgentAction.Start>());

        Assert.Equal((AnAgent.DefaultExecutor, true), (start.Executor.Info.Command.Value, start.Executor.IsOwn));
    }
}
