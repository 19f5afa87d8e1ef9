using System.Collections.Immutable;
using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>An agent's session with a real silo, and a clock of the test's.</summary>
public sealed class UpdateRetryTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task An_update_that_nobody_acknowledges_is_sent_again_and_again()
    {
        await using var cluster = await TestCluster.Start(agents: 0);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        await using var connection = await MasterConnection.Connect(cluster.Master, cancel: stop.Token);
        var work = new RunsAtOnce();
        await using var session = work.Session = new AgentSession(connection, new SlaveInfo { Hostname = "a", Resources = Resources.Parse("cpus:1;mem:64") }, work, _time);
        var running = session.Run(stop.Token);
        await AsTimeGoes("the agent is registered", () => Task.FromResult(session.Registered.IsCompleted));
        await using var framework = await TestFramework.Subscribe(cluster.Master, options: new SchedulerOptions { AutoAcknowledge = false });

        await framework.Launch(TestFramework.Command("only", "true"));
        await framework.Reaches("only", TaskState.Running);
        await AsTimeGoes("the masters have had the update three times", async () => await cluster.Metric("master/messages_status_update") >= 3);

        Assert.Single(framework.StatusesOf("only"));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private Task AsTimeGoes(string expected, Func<Task<bool>> condition) => Eventually.Holds(expected, () =>
    {
        _time.Advance(TimeSpan.FromSeconds(5));
        return condition();
    });

    private sealed class RunsAtOnce : IAgentWork
    {
        public AgentSession Session { get; set; } = null!;

        public void Launch(FrameworkInfo framework, TaskInfo task, ImmutableArray<TaskInfo> others) => Session.Update(framework.Id!.Value, task.TaskId, TaskState.Running);

        public void Kill(FrameworkId framework, TaskId task, KillPolicy? policy)
        {
        }

        public void Forget(FrameworkId framework, TaskId task)
        {
        }
    }
}
