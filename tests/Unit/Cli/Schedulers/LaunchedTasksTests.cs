using MesosOrleans.Cli.Schedulers;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Schedulers;

public sealed class LaunchedTasksTests
{
    private static readonly TaskId Id = new("1");
    private static readonly SlaveId Slave = new("S");

    private readonly LaunchedTasks _tasks = new();

    public LaunchedTasksTests() => _tasks.Launch(Id, Slave);

    [Fact]
    public void A_repeated_update_is_acknowledged_again_but_reported_once()
    {
        foreach (var update in new[] { FromAgent(ToldState.Running), FromAgent(ToldState.Finished) })
        {
            Assert.NotNull(_tasks.Receive(update));
            Assert.Equal(update.Uuid, Acknowledged());
            Assert.Null(_tasks.Receive(update));
            Assert.Equal(update.Uuid, Acknowledged());
        }
    }

    [Fact]
    public void Only_the_newest_update_is_acknowledged_even_if_an_older_one_is_repeated()
    {
        var (running, finished) = (FromAgent(ToldState.Running), FromAgent(ToldState.Finished));
        foreach (var update in new[] { running, finished, running }) _tasks.Receive(update);

        Assert.Equal(finished.Uuid, Acknowledged());
        Assert.Empty(_tasks.TakeAcknowledgements());
    }

    [Fact]
    public void A_refused_task_is_lost() =>
        Assert.Equal(TaskState.Lost, _tasks.Receive(new() { TaskId = Id, State = ToldState.Error })?.State);

    [Fact]
    public void A_launch_that_never_arrived_is_lost_once()
    {
        Assert.Equal(TaskState.Lost, _tasks.Receive(Reconciled(ToldState.Lost))?.State);
        Assert.Null(_tasks.Receive(Reconciled(ToldState.Lost)));
    }

    [Fact]
    public void A_task_that_is_reconciled_as_running_is_not_reported()
    {
        Assert.Null(_tasks.Receive(Reconciled(ToldState.Running)));
        Assert.Empty(AfterWaiting());
    }

    [Fact]
    public void A_reconciled_end_gives_way_to_the_update_with_the_exit_code()
    {
        Assert.Null(_tasks.Receive(Reconciled(ToldState.Failed)));
        Assert.Empty(_tasks.Heartbeat());
        Assert.Equal("status 7", _tasks.Receive(FromAgent(ToldState.Failed) with { Message = "status 7" })?.Message);
        Assert.Empty(AfterWaiting());
    }

    [Fact]
    public void A_reconciled_end_is_reported_if_no_update_follows()
    {
        _tasks.Receive(Reconciled(ToldState.Killed));

        Assert.Equal(TaskState.Killed, Assert.Single(AfterWaiting()).State);
        Assert.Empty(AfterWaiting());
    }

    [Fact]
    public void A_new_subscription_reconciles_and_kills_again_until_the_task_has_ended()
    {
        var kill = _tasks.Kill(Id);

        Assert.Collection(
            _tasks.CallsAfterSubscription(),
            call => Assert.Equal(new AskedTaskMessage(Id) { SlaveId = Slave }, Assert.Single(call.Reconcile!.Tasks)),
            call => Assert.Same(kill, call));
        _tasks.Receive(FromAgent(ToldState.Killed));
        Assert.Empty(_tasks.CallsAfterSubscription());
    }

    private static TaskStatusMessage FromAgent(ToldState state) =>
        new() { TaskId = Id, SlaveId = Slave, State = state, Uuid = Guid.NewGuid() };

    private static TaskStatusMessage Reconciled(ToldState state) =>
        new() { TaskId = Id, SlaveId = Slave, State = state, Reason = TaskStatusReason.Reconciliation };

    private Guid Acknowledged() => new(Assert.Single(_tasks.TakeAcknowledgements()).Acknowledge!.Uuid.AsSpan(), bigEndian: true);

    private List<TaskStatus> AfterWaiting() =>
        [.. Enumerable.Range(0, LaunchedTasks.HeartbeatsBeforeReconciledEnd).SelectMany(_ => _tasks.Heartbeat())];
}
