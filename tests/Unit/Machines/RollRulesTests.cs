using MesosOrleans.Machines;
using Xunit;

namespace MesosOrleans.Tests.Unit.Machines;

public sealed class RollRulesTests
{
    private static readonly RollRequest Patch = new() { Action = "patch", Machines = ["a", "b"] };

    [Fact]
    public void A_roll_acts_once_on_each_machine_through_failovers()
    {
        var fleet = new AFleet().Start(Patch with { Machines = [], Attributes = ["rack:r2"] });
        foreach (var name in (string[])["d", "e", "f"])
        {
            Assert.Equal(name, fleet.FailOver(60).EndAction(name).FailOver(60).Cordoned);
            fleet.Pass(1);
        }

        Assert.Equal(("d:patch e:patch f:patch", RollState.Done, 3), (fleet.Actions, fleet.Roll.State, fleet.Roll.Done.Length));
        Assert.True(fleet.Planner.IsIdle);
    }

    [Theory, InlineData(null, "a b c"), InlineData(2, "a b")]
    public void The_budget_and_the_request_limit_the_machines_at_once(int? parallel, string taken) =>
        Assert.Equal(taken, new AFleet(new() { MaxOut = new(3) }).Start(Patch with { Machines = ["*"], Parallel = parallel }).Cordoned);

    [Fact]
    public void A_failure_stops_the_roll_until_it_is_retried_or_skipped()
    {
        var fleet = new AFleet(new() { MaxOut = new(2) }).Start(Patch with { Machines = ["a", "b", "c"] });

        fleet.EndAction("a", ActionOutcome.Failed).EndAction("b").Pass(1);
        Assert.Equal((RollState.Failed, "a: action 'patch' ended", "a"), (fleet.Roll.State, fleet.Roll.Detail, fleet.Cordoned));
        Assert.Equal("a:patch b:patch a:patch c:patch", fleet.Command(MachinesCommand.ResumeRoll).Actions);
        fleet.EndAction("a", ActionOutcome.Failed).Undrain("a").Command(MachinesCommand.ResumeRoll).EndAction("c").Pass(1);
        Assert.Equal((RollState.Done, "a"), (fleet.Roll.State, Assert.Single(fleet.Roll.Skipped)));
    }

    [Fact]
    public void An_action_with_an_unknown_outcome_is_not_run_again()
    {
        var fleet = new AFleet().Start(Patch with { Action = "power" }).FailOver().Pass(16);

        Assert.Equal(RollState.Failed, fleet.Roll.State);
        Assert.Equal("a:power b:power", fleet.Command(MachinesCommand.ResumeRoll).Pass(1).Actions);
    }

    [Fact]
    public void A_restored_roll_repeats_no_action()
    {
        var fleet = new AFleet().Start(Patch);
        var backup = fleet.Backup();

        fleet.EndAction("a").Pass(1).EndAction("b").Pass(1).Restore(backup).Pass(1);
        Assert.Equal(("a:patch b:patch", RollState.Failed), (fleet.Actions, fleet.Roll.State));
    }

    [Fact]
    public void A_new_boot_ID_proves_an_interrupted_action()
    {
        var fleet = new AFleet().Start(Patch).Report("a", report => report with { BootId = "second", Incarnation = Guid.NewGuid() });

        Assert.Equal(MachineState.Probation, fleet.EndAction("a", ActionOutcome.Unknown)["a"].State);
    }

    [Fact]
    public void The_roll_waits_until_the_machine_has_rebooted_and_is_back_and_healthy()
    {
        var fleet = new AFleet().Start(Patch with { Expect = ActionProof.Reboot }).EndAction("a").Pass(1);

        Assert.Equal("it has not rebooted", fleet["a"].Detail);
        fleet.Change("a", agent => agent with { ReportAge = TimeSpan.FromSeconds(10) }).Report("a", report => report with { BootId = "2" });
        Assert.Equal("its agent is not back", fleet.Pass(1)["a"].Detail);
        fleet.Change("a", agent => agent with { ReportAge = default }).Observe(ObservationLevel.Error, "a");
        Assert.Equal("ping: slow", fleet.Pass(1)["a"].Detail);
        Assert.Equal("b", fleet.Observe(ObservationLevel.Ok, "a").Pass(1).Cordoned);
    }

    [Fact]
    public void A_paused_roll_starts_nothing_and_a_cancelled_one_returns_its_machines()
    {
        var fleet = new AFleet().Runs("a", new InspectedTask { Id = new("t") }).Start(Patch).Command(MachinesCommand.PauseRoll);

        Assert.Equal(("", RollState.Paused), (fleet.Pass(600).Runs("a").Actions, fleet.Roll.State));
        Assert.True(fleet.Planner.StartRoll(Patch, "bob")!.IsConflict);
        Assert.Equal("", fleet.Command(MachinesCommand.CancelRoll).Cordoned);
    }

    [Fact]
    public void A_roll_leaves_an_operators_drain_alone_and_a_running_action_cannot_be_undrained()
    {
        var fleet = new AFleet(new() { MaxOut = new(2) }).Drain("a").Start(Patch);

        Assert.True(fleet.Planner.Undrain(new() { Machines = ["b"] }, "bob")!.IsConflict);
        Assert.Equal("waiting for a, which is out for another reason", fleet.EndAction("b").Pass(1).Roll.Detail);
    }
}
