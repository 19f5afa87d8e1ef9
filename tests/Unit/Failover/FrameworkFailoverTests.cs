using MesosOrleans.Failover;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Frameworks;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Failover;

public sealed class FrameworkFailoverTests
{
    private static readonly FrameworkCall Question = new FrameworkCall.ListTasks(KeepsOffers: true);

    private readonly AFramework _framework = new();

    [Fact]
    public void A_task_is_unknown_only_after_the_census_is_complete_and_its_slaves_have_listed()
    {
        Search().Submit(new SchedulerCall.Reconcile([new() { TaskId = new("t"), State = TaskState.Running }]));
        Assert.Empty(_framework.Updates);
        Assert.Equal([Question], Complete(AFramework.Slave).Calls);
        Assert.Empty(_framework.Updates);
        Assert.Equal("Reconciliation: Task is unknown", _framework.Listed(AFramework.First, []).LostMessage("t"));
    }

    [Fact]
    public void Held_offers_resume_at_the_second_tick_or_with_a_revive()
    {
        var machine = Search().Machine;
        var info = ASlave.Framework(AFramework.Id);
        var wanted = machine.Wishes(info)[0];
        machine.HoldOffers();
        Assert.False(machine.TickOfferHold());
        Assert.NotEqual(wanted, machine.Wishes(info)[0]);
        Assert.True(machine.TickOfferHold());
        Assert.Equal(wanted, machine.Wishes(info)[0]);

        machine.HoldOffers();
        _framework.Submit(new SchedulerCall.Revive());
        var (_, isOffered, _) = machine.Wishes(info)[0];
        Assert.True(isOffered);
    }

    [Fact]
    public void An_implicit_reconciliation_covers_tasks_that_are_found_later()
    {
        Search().Submit(new SchedulerCall.Reconcile([]));
        var answer = Assert.Single(Complete(AFramework.Slave).Listed(AFramework.First, [ASlave.Shown(AFramework.Id, "t")]).Updates).Status;
        Assert.Equal(("t", TaskState.Running, true), (answer.TaskId.Value, answer.State, answer.IsReconciliation));
    }

    [Fact]
    public void During_the_census_an_update_waits_for_its_slaves_list()
    {
        Assert.Empty(Search().Launch("t").Told("t", TaskState.Running, 1).Updates);
        Assert.Equal([Question], _framework.Calls);
    }

    [Fact]
    public void After_the_census_a_launch_on_another_slave_costs_no_question()
    {
        Search();
        Assert.Single(Complete().Launch("t").Told("t", TaskState.Running, 1).Updates);
        Assert.Empty(_framework.Calls);
    }

    [Fact]
    public void An_offer_of_a_newer_session_rescinds_older_offers_and_raises_the_question_of_older_launches()
    {
        _framework.Subscribe().Launch("t").Report(new SlaveFact.Offered(AFramework.Offer("old")));
        _framework.Report(new SlaveFact.Offered(AFramework.Offer("new", epoch: AFramework.Second)));
        Assert.Equal(new SchedulerEvent.OfferRescinded(new("old")), _framework.Effects.Events[0]);
        Assert.Equal([Question], _framework.Calls);
    }

    [Fact, Trait("Invariant", "5 no lost word")]
    public void A_launch_in_flight_survives_a_repeated_update_of_its_IDs_former_task_and_a_list_without_it()
    {
        _framework.Subscribe().Launch("t").Told("t", TaskState.Running, 1).Told("t", TaskState.Killed, 2).Acknowledge("t", 2);
        _framework.Launch("t").Told("t", TaskState.Running, 1).Listed(AFramework.First, []);
        Assert.Single(_framework.Told("t", TaskState.Finished, 3).Updates);
    }

    [Theory, InlineData(0, false, 0), InlineData(1, false, 0), InlineData(2, true, 0), InlineData(2, false, 1)]
    public void The_audit_asks_a_slave_that_has_a_newer_session_and_no_calls_waiting(long session, bool isBusy, int questions)
    {
        var audit = new SessionAudit(_framework.Subscribe().Launch("t").Machine);
        _framework.Step(effects => audit.Compare(audit.NextBatch(), [session], _ => isBusy, effects));
        Assert.Equal(Enumerable.Repeat(Question, questions), _framework.Calls);
    }

    [Fact]
    public void The_audit_goes_through_many_slaves_in_batches()
    {
        _framework.Subscribe();
        for (var i = 0; i <= SessionAudit.BatchSize; i++)
        {
            _framework.Report(new SlaveId($"S{i}"), new SlaveFact.Offered(AFramework.Offer($"O{i}", new SlaveId($"S{i}"))));
        }

        var audit = new SessionAudit(_framework.Machine);
        var first = audit.NextBatch();
        Assert.DoesNotContain(Assert.Single(audit.NextBatch()), first);
        Assert.Equal(SessionAudit.BatchSize, audit.NextBatch().Length);
    }

    private AFramework Search() => _framework.Step(effects => _framework.Machine.Reconciler.BeginSearch([], effects)).Subscribe();

    private AFramework Complete(params SlaveId[] found) =>
        _framework.Step(effects => _framework.Machine.Reconciler.ContinueSearch(new(default, [.. found], true), AFramework.Now, effects));
}
