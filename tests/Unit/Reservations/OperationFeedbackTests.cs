using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Scheduling;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Slaves;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Protocol.OfferOperation;
using static MesosOrleans.Tests.Unit.Reservations.OperationScene;

namespace MesosOrleans.Tests.Unit.Reservations;

public sealed class OperationFeedbackTests
{
    private static readonly OperationId Id = new("op");
    private static readonly OfferOperation Named = Reserve(Cpu) with { Id = Id };
    private static readonly AskedOperation Question = new(Id) { SlaveId = ASlave.Id };

    private readonly OperationScene _scene = new();

    [Fact]
    public void An_outcome_is_repeated_until_it_is_acknowledged_and_is_then_unknown()
    {
        _scene.Accept(Named);
        Assert.Equal(OperationState.Pending, Reconcile());
        _scene.Deliver();
        var outcome = _scene.Statuses[^1];
        Assert.Equal((OperationState.Finished, Cpu), (outcome.State, outcome.Converted));

        _scene.Submit(new SchedulerCall.AcknowledgeOperation(Id, Guid.NewGuid()));
        _scene.AtSlave(effects => _scene.Slave.Operations.Retry(effects));
        Assert.Equal([outcome], _scene.Statuses);

        _scene.Submit(new SchedulerCall.AcknowledgeOperation(Id, outcome.Uuid!.Value));
        _scene.Deliver();
        Assert.False(_scene.Slave.Operations.Retry(new()));
        Assert.Empty(_scene.Checkpoint.Operations);
        Assert.Equal(OperationState.Unknown, Reconcile());
    }

    [Fact]
    public void Each_ping_repeats_the_outcomes_and_an_operator_needs_a_connected_agent()
    {
        var lifecycle = new SlaveLifecycle(ASlave.Id, ASlave.Activation, new(5, 0), () => new("o"), Guid.NewGuid);
        var (record, effects) = (new OperationRecord(Guid.NewGuid(), ASlave.Ann, Named), new SlaveEffects());
        Assert.Equal(RefusalKind.Unavailable, lifecycle.Apply(record, 0, effects)?.Kind);
        record = record with { State = OperationState.Failed };
        lifecycle.OpenSession(
            new() { Info = ASlave.Info(), IsFirst = true, Operations = [record] }, new(ASlave.Activation, 1), new(), new());

        Assert.True(lifecycle.Probe(false, false, effects).HasEffects);
        Assert.Equal((ASlave.Ann, new SlaveFact.OperationUpdated(record)), Assert.Single(effects.Facts));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_operation_that_the_agent_never_got_is_dropped(bool mastersFail)
    {
        _scene.Accept(Named);
        if (mastersFail)
        {
            _scene.FailOver(Question);
        }

        _scene.Register();

        Assert.Equal([OperationState.Dropped], _scene.States);
        Assert.Equal(Whole, _scene.Slave.Total);
    }

    [Fact]
    public void New_masters_answer_recovering_and_then_learn_the_outcome_from_the_agent()
    {
        _scene.Accept(Named);
        _scene.Deliver();
        var outcome = Assert.Single(_scene.Statuses);
        _scene.FailOver();
        Assert.Equal(OperationState.Recovering, Reconcile());

        _scene.Register();
        Assert.Equal((outcome, Cpu), (_scene.Statuses[^1], _scene.Slave.Total.Reserved));
        _scene.Submit(new SchedulerCall.ReconcileOperations([]));
        Assert.Equal([outcome with { Uuid = null }], _scene.Statuses);

        _scene.FailOver(Question);
        _scene.Register();
        Assert.Equal([outcome], _scene.Statuses);
    }

    [Theory, InlineData(true, OperationState.GoneByOperator), InlineData(false, OperationState.Unreachable)]
    public void The_removal_of_an_agent_ends_its_operations_and_reservations(bool byOperator, OperationState expected)
    {
        _scene.Accept(Named);

        var effects = _scene.AtSlave(effects => _scene.Slave.Removed([ASlave.Ann], byOperator, effects));

        Assert.Equal((expected, expected), (Assert.Single(_scene.States), Assert.Single(effects.EndedOperations).State));
        Assert.True(_scene.Slave.ReportLedger().Total.IsEmpty);
    }

    [Fact]
    public void An_operation_is_unreachable_until_its_agent_returns()
    {
        var since = DateTimeOffset.UnixEpoch;
        _scene.Accept(Named);
        _scene.AtSlave(effects => _scene.Slave.Suspend([ASlave.Ann], since, effects));
        _scene.AtFramework(effects =>
            _scene.Framework.SlaveUnreachable(_scene.Framework.QueryOutage(ASlave.Id), new() { UnreachableSince = since }, 0, effects));
        _scene.Register();

        Assert.Equal([OperationState.Unreachable, OperationState.Dropped], _scene.States);
    }

    [Fact]
    public void The_end_of_a_framework_acknowledges_its_outcomes_and_keeps_its_reservations()
    {
        _scene.Accept(Named);
        _scene.Deliver();

        _scene.AtSlave(effects => _scene.Slave.EndFramework(ASlave.Ann, effects));
        _scene.Deliver();

        Assert.Empty(_scene.Checkpoint.Operations);
        Assert.Equal(Cpu, _scene.Slave.Total.Reserved);
    }

    [Fact]
    public void An_invalid_offer_or_a_misused_id_gives_an_error()
    {
        _scene.Accept(new OfferId("gone"), Named);
        Assert.EndsWith("Offer gone is no longer valid", Assert.Single(_scene.Statuses).Message, StringComparison.Ordinal);

        _scene.Accept(Named, Named, Launch("t", Cpu.Entries) with { Id = new("launch") });
        Assert.Equal([OperationState.Error, OperationState.Error], _scene.States);
        Assert.Equal(TaskStatusReason.TaskInvalid, Assert.Single(_scene.Events.OfType<SchedulerEvent.TaskUpdated>()).Update.Status.Reason);
        Assert.Single(_scene.Commands);
    }

    [Fact]
    public void A_refused_operation_without_an_id_is_only_logged()
    {
        var call = new SchedulerCall.Accept([new("gone")], [], Filters.None) { Operations = [new(0, Reserve(Cpu))] };

        var effects = _scene.AtFramework(effects => _scene.Framework.Submit(call, 0, effects));

        Assert.Empty(effects.Events);
        Assert.StartsWith("Invalid RESERVE operation", Assert.Single(effects.RefusedOperations), StringComparison.Ordinal);
    }

    [Fact]
    public void A_late_repeat_does_not_finish_a_new_operation_with_the_same_id()
    {
        _scene.Accept(Named);
        _scene.Deliver();
        var former = Assert.Single(_scene.Slave.Operations.Records);
        _scene.Submit(new SchedulerCall.AcknowledgeOperation(Id, former.Uuid));
        _scene.Accept(Named);

        _scene.AtFramework(effects => _scene.Framework.Operations.Update(ASlave.Id, former, effects));

        Assert.Equal(OperationState.Pending, Reconcile());
    }

    [Fact]
    public void Unacknowledged_operations_are_bounded()
    {
        var crumb = Reserve(Resources.Parse("mem:1").Reserve(Eng));

        _scene.Accept([.. Enumerable.Repeat(crumb, SlaveOperations.UnacknowledgedMax + 1)]);

        Assert.Equal((OperationState.Error, SlaveOperations.UnacknowledgedMax), (Assert.Single(_scene.States), _scene.Commands.Count));
    }

    [Fact]
    public void A_released_scheduler_gets_neither_statuses_nor_dynamic_reservations()
    {
        var (operations, info) = (_scene.Framework.Operations, _scene.Framework.Operations.Caller.Info);
        Assert.Equal(ResourceFeatures.Reservations | ResourceFeatures.Shared, operations.Features(info));
        _scene.Accept(Named);

        operations.Subscribe(new() { Info = info, Scheduler = Guid.Empty, First = true }, new());
        _scene.Deliver();

        Assert.Empty(_scene.Statuses);
        Assert.Equal(ResourceFeatures.None, operations.Features(info));
    }

    [Fact]
    public async Task A_wait_in_the_sdk_outlasts_pending_states_and_ends_with_the_scheduler()
    {
        var pending = new PendingOperations();
        var outcome = Assert.Single(pending.Add([Id], ASlave.Id, areAwaited: true));
        Assert.Throws<ArgumentException>(() => pending.Add([new("other"), Id], ASlave.Id, areAwaited: true));
        Assert.False(pending.Complete(new(Id, OperationState.Pending)));
        Assert.Equal(Question, Assert.Single(pending.All));

        pending.End("disposed");

        Assert.Equal((OperationState.Unknown, "disposed"), ((await outcome).State, (await outcome).Message));
    }

    private OperationState Reconcile()
    {
        _scene.Submit(new SchedulerCall.ReconcileOperations([Question]));
        return Assert.Single(_scene.Events) is SchedulerEvent.OperationUnknown ? OperationState.Unknown : _scene.States.Single();
    }
}
