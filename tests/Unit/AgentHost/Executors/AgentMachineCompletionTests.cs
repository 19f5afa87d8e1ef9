using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Unit.AgentHost.Tasks;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Executors;

/// <summary>Tasks that may take only so long.</summary>
public sealed class AgentMachineCompletionTests
{
    private static readonly TimeSpan Most = TimeSpan.FromMinutes(5);

    private readonly AnAgent _agent = new(checkpoint: true) { Now = DateTimeOffset.UnixEpoch.AddHours(1), KnowsKilling = true };

    [Fact]
    public void One_that_takes_too_long_is_ended_by_force_and_fails_with_the_reason()
    {
        _agent.Launch(ATask.With("t") with { MaxCompletionTime = Most, KillPolicy = new KillPolicy { GracePeriod = TimeSpan.FromHours(1) } });
        _agent.Started(1);

        Assert.Equal(_agent.Now + Most, _agent.Machine.NextDeadline);
        Assert.Empty(After(_agent, Most - TimeSpan.FromTicks(1)));
        Assert.Equal(TimeSpan.Zero, Assert.Single(After(_agent, TimeSpan.FromTicks(1))).Grace);
        Assert.Empty(After(_agent, Most));
        _agent.Exited(1);

        Assert.Equal(["t TASK_RUNNING", "t TASK_KILLING", "t TASK_FAILED: Task exceeded its max_completion_time of 5mins (Command exited with status 0)"], _agent.Told);
        Assert.Equal(TaskStatusReason.MaxCompletionTimeReached, _agent.Reports[^1].Status.Reason);
    }

    [Fact]
    public void One_that_somebody_ends_before_is_killed_and_not_late()
    {
        _agent.Launch(ATask.With("t") with { MaxCompletionTime = Most });
        _agent.Started(1);
        _agent.Kill("t", seconds: 1000);

        Assert.Empty(After(_agent, Most));
        _agent.Exited(1, code: 143);
        Assert.Equal(TaskState.Killed, _agent.Reports[^1].Status.State);
    }

    [Fact]
    public void The_time_goes_on_while_the_agent_is_restarted()
    {
        _agent.Launch(ATask.With("t") with { MaxCompletionTime = Most });
        _agent.Started(1);
        var next = Restarted(TimeSpan.FromMinutes(4));

        Assert.Empty(After(next, TimeSpan.FromSeconds(59)));
        Assert.Single(After(next, TimeSpan.FromSeconds(1)));
    }

    [Theory, InlineData(true, TaskState.Failed, TaskStatusReason.MaxCompletionTimeReached), InlineData(false, TaskState.Killed, null)]
    public void Why_a_task_is_being_ended_is_known_to_a_restarted_agent(bool isLate, TaskState state, TaskStatusReason? reason)
    {
        _agent.Launch(ATask.With("t") with { MaxCompletionTime = Most });
        _agent.Started(1);
        if (isLate)
        {
            After(_agent, Most);
        }
        else
        {
            _agent.Kill("t", seconds: 1000);
        }

        var next = Restarted(Most);
        next.Exited(1, code: 137);

        Assert.Equal((state, reason), (next.Reports[^1].Status.State, next.Reports[^1].Status.Reason));
    }

    [Fact]
    public void An_executor_sees_to_the_time_of_its_tasks_itself()
    {
        _agent.Launch(AnAgent.TaskOf("t1") with { MaxCompletionTime = Most });
        _agent.Started(1);
        _agent.Subscribe(new AConnection());
        _agent.Update("t1", TaskState.Running, 1);

        Assert.Null(_agent.Machine.NextDeadline);
    }

    /// <summary>The next process of the agent, after a pause, with what this one has kept.</summary>
    private AnAgent Restarted(TimeSpan pause)
    {
        var executor = _agent.Machine.Table.LiveExecutors.Single();
        var kept = new RecoveredTask(executor.Launched.Values.Single().Info, [.. _agent.Reports], []);
        var next = new AnAgent(checkpoint: true, uuids: 100) { Now = _agent.Now + pause };
        next.Step((machine, now, effects) => machine.Recovery.Restore(
            AnAgent.Slave.Id!.Value, _agent.Framework, new RecoveredExecutor(executor.Info, IsCommand: true, executor.Container, "/run", [kept]), runs: true, now, effects));
        return next;
    }

    private static AgentAction.Kill[] After(AnAgent agent, TimeSpan pause)
    {
        agent.Now += pause;
        return [.. agent.Step((machine, now, effects) => machine.Tick(now, effects)).Actions.OfType<AgentAction.Kill>()];
    }
}
