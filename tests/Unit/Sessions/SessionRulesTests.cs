using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Sessions;

public sealed class SessionRulesTests
{
    private static readonly AgentCommand.Launch Launch = new(ASlave.Framework(ASlave.Ann), ASlave.ExecutorTask("t"), StartsExecutor: true);

    private readonly AgentLedger _ledger = new(ASlave.Info().Resources);
    private readonly RecordedWork _work = new();

    [Fact]
    public void An_agent_starts_a_task_once_and_kills_only_what_runs()
    {
        var kill = new AgentCommand.Kill(ASlave.Ann, Launch.Task.TaskId);
        foreach (var command in new AgentCommand[] { kill, Launch, Launch, kill })
        {
            Assert.IsType<AgentCommandResult.Done>(AgentSessionRules.Apply(command, _ledger, _work));
        }

        Assert.Equal(["launch t", "kill t"], _work.Calls);
    }

    [Fact]
    public void A_group_that_does_not_fit_is_refused_whole_and_its_executor_exits()
    {
        var result = AgentSessionRules.Apply(Launch with { Others = [ASlave.Task("large", "cpus:9")] }, _ledger, _work);

        var refused = Assert.IsType<AgentCommandResult.LaunchRefused>(result);
        Assert.Equal(["t", "large"], refused.Tasks.Select(task => task.Name));
        Assert.Equal(new AgentFact.ExecutorExited(ASlave.Ann, new ExecutorId("e"), -1), refused.Exit);
        Assert.False(_ledger.Runs(ASlave.Ann, new ExecutorId("e")));
        Assert.Empty(_work.Calls);
    }

    [Fact]
    public void A_scheduler_acknowledges_a_repeated_update_only_after_its_user_has()
    {
        var (ledger, update) = (new SchedulerLedger(), ASlave.Update(ASlave.Ann, "t", TaskState.Running, 1));
        Assert.Equal(UpdateAction.Deliver, SchedulerSessionRules.Receive(ledger, update));
        Assert.Equal(UpdateAction.Ignore, SchedulerSessionRules.Receive(ledger, update));
        ledger.Acknowledge(update.Uuid);
        Assert.Equal(UpdateAction.Acknowledge, SchedulerSessionRules.Receive(ledger, update));
    }

    private sealed class RecordedWork : IAgentWork
    {
        public List<string> Calls { get; } = [];

        void IAgentWork.Launch(FrameworkInfo framework, TaskInfo task, ImmutableArray<TaskInfo> others) => Calls.Add($"launch {task.Name}");

        void IAgentWork.Kill(FrameworkId framework, TaskId task, KillPolicy? policy) => Calls.Add($"kill {task}");

        void IAgentWork.Forget(FrameworkId framework, TaskId task) => Calls.Add($"forget {task}");
    }
}
