using System.Collections.Immutable;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using Xunit;
using static MesosOrleans.Machines.ObservationLevel;

namespace MesosOrleans.Tests.Unit.Machines;

public sealed class RepairLadderTests
{
    private static readonly MachineSettings Act = new() { Repair = RepairMode.Act, RepairActions = ["restart", "reimage"] };

    [Fact]
    public void Report_mode_only_says_what_it_would_do_and_observations_expire()
    {
        var fleet = new AFleet(Act with { Repair = RepairMode.Report }).Observe(Error, "a").Observe(Warning, "b").FailOver();

        Assert.Equal(("", MachineState.Sick, MachineState.Up), (fleet.Cordoned, fleet["a"].State, fleet["b"].State));
        Assert.Equal("--repair=act would drain it and run action 'restart'", fleet["a"].Detail);
        Assert.Equal(MachineState.Up, fleet.Pass(10)["a"].State);
    }

    [Fact]
    public void The_actions_run_in_order_and_then_a_person_is_needed()
    {
        var fleet = new AFleet(Act).Observe(Error, "a").EndAction("a", ActionOutcome.Unknown).FailOver().Pass(1);

        Assert.Equal("a:restart", fleet.Actions);
        fleet.Observe(Error, "a").EndAction("a", ActionOutcome.Failed).Observe(Ok, "a").Pass(600);
        Assert.Equal(("a:restart a:reimage", MachineState.Failed, "a"), (fleet.Actions, fleet["a"].State, fleet.Cordoned));
        Assert.Equal("", fleet.Undrain("a").Cordoned);
    }

    [Theory, InlineData(60, "reimage"), InlineData(1500, "restart")]
    public void A_relapse_within_a_day_goes_on_with_the_next_action(int minutes, string next)
    {
        var fleet = new AFleet(Act).Observe(Error, "a").EndAction("a").Observe(Ok, "a").Pass(1);

        Assert.Equal("", fleet.Cordoned);
        Assert.Equal($"a:restart a:{next}", fleet.Pass(minutes).Observe(Error, "a").Actions);
    }

    [Fact]
    public void A_probe_that_ran_before_the_action_ended_does_not_escalate()
    {
        Observation disk = new() { Monitor = "disk", Level = Error };
        var fleet = new AFleet(Act).Report("a", report => report with { Observations = [disk], ProbeAge = TimeSpan.FromMinutes(2) });

        Assert.Equal("a:restart", fleet.EndAction("a").Pass(1).Actions);
        Assert.Equal("a:restart a:reimage", fleet.Report("a", report => report with { ProbeAge = default }).Actions);
    }

    [Fact]
    public void Silence_after_an_action_neither_returns_the_machine_nor_escalates()
    {
        var fleet = new AFleet(Act).Observe(Error, "a").EndAction("a").Pass(11).Pass(5);

        Assert.Equal(("a:restart", MachineState.Failed), (fleet.Actions, fleet["a"].State));
    }

    [Fact]
    public void A_machine_that_recovers_while_it_drains_returns_without_an_action()
    {
        var fleet = new AFleet(Act).Runs("a", new InspectedTask { Id = new("t") }).Observe(Error, "a").Observe(Ok, "a").Runs("a").Pass(1);

        Assert.Equal(("", ""), (fleet.Actions, fleet.Cordoned));
    }

    [Theory, InlineData(6, "a b c"), InlineData(5, "a")]
    public void A_monitor_that_calls_every_machine_sick_takes_out_no_more_than_the_budget(int maxSick, string taken)
    {
        var fleet = new AFleet(Act with { MaxOut = new(3), MaxSick = new(maxSick) });

        Assert.Equal(taken, fleet.Observe(Error, [.. fleet.Agents.Keys]).FailOver().Cordoned);
    }

    [Fact]
    public void Repair_does_not_undo_or_act_on_an_operators_order()
    {
        var fleet = new AFleet(Act with { MaxOut = new(6), MaxSick = new(6) }).Observe(Error, "a").EndAction("a").Drain("a", "b");
        fleet.Orders = fleet.Orders.Deactivate(new("S-c"));

        fleet.Observe(Error, "b", "c").Observe(Ok, "a", "b", "c").Pass(60);
        Assert.Equal(("a:restart", "a b", 1), (fleet.Actions, fleet.Cordoned, fleet.Orders.Deactivated.Count));
    }

    [Fact]
    public void Repair_waits_while_it_is_paused_or_the_masters_recover()
    {
        var fleet = new AFleet(Act).Command(MachinesCommand.PauseRepair).FailOver().Observe(Error, "a");

        fleet.Change("f", agent => agent with { Presence = AgentPresence.Awaited }).Command(MachinesCommand.ResumeRepair);
        Assert.Equal("", fleet.Cordoned);
        Assert.Equal("a", fleet.Change("f", agent => agent with { Presence = AgentPresence.Connected }).Cordoned);
    }

    [Fact]
    public void A_machine_with_volumes_is_never_erased()
    {
        var fleet = new AFleet(Act with { DestructiveActions = ["reimage"] }).Change("a", agent => agent with { HasVolumes = true });

        fleet.Observe(Error, "a").EndAction("a", ActionOutcome.Failed);
        Assert.Equal(("a:restart", MachineState.Failed), (fleet.Actions, fleet["a"].State));
    }

    [Fact]
    public void A_dead_machine_gets_the_silos_action_once()
    {
        var fleet = new AFleet(Act with { RepairActions = ["restart", "power"] });

        fleet.Change("a", agent => new() { Info = agent.Info, Presence = AgentPresence.Unreachable }).Observe(Error, "a");
        fleet.SiloRuns = [new(fleet.Started[0].Id, ActionOutcome.Unknown, "")];
        Assert.Equal(MachineState.Acting, fleet.FailOver()["a"].State);
        Assert.Equal(("a:power", MachineState.Failed), (fleet.Pass(16).Pass(16).Actions, fleet["a"].State));
    }

    [Fact]
    public void A_short_disconnection_does_not_lead_to_a_harsher_action()
    {
        var fleet = new AFleet(Act with { RepairActions = ["restart", "power"] });

        fleet.Change("a", agent => agent with { Presence = AgentPresence.Disconnected }).Observe(Error, "a");
        Assert.Equal("a:restart", fleet.Change("a", agent => agent with { Presence = AgentPresence.Connected }).Actions);
    }

    [Fact]
    public void A_missing_action_does_not_lead_to_a_harsher_one()
    {
        var fleet = new AFleet(Act with { RepairActions = ["restrat", "reimage"] });

        fleet.Report("a", report => report with { Observations = [new() { Monitor = "disk", Level = Error }] }).Pass(16);
        Assert.Equal(("", MachineState.Failed), (fleet.Actions, fleet["a"].State));
    }

    // A capital letter is a failure of that framework's task, and a small one a success.
    [Theory]
    [InlineData("XXXYYY", "xy", true)]
    [InlineData("XXXXXX", "xy", false)]
    [InlineData("XXXYYyY", "xy", false)]
    [InlineData("XXXYYY", "x", false)]
    [InlineData("XXXYYY", "XXXYYY", false)]
    public void A_machine_is_sick_if_several_frameworks_fail_there_and_work_elsewhere(string onA, string onB, bool isSick)
    {
        var fleet = new AFleet();

        fleet.Change("b", agent => agent with { Outcomes = Ends(onB) }).Change("a", agent => agent with { Outcomes = Ends(onA) });
        Assert.Equal(isSick, fleet["a"].State == MachineState.Sick);
        Assert.Equal(MachineState.Up, fleet.Undrain("a")["a"].State);

        ImmutableArray<FrameworkOutcome> Ends(string ends)
        {
            var outcomes = new TaskOutcomes();
            foreach (var end in ends)
            {
                var task = new TaskInfo { Name = "", TaskId = new("t"), SlaveId = new("s"), Resources = default };
                var state = char.IsUpper(end) ? TaskState.Failed : TaskState.Finished;
                outcomes.RecordEnd(TaskSummary.Of(new($"{char.ToUpperInvariant(end)}"), task) with { State = state });
            }

            outcomes.Stamp(fleet.Now);
            return outcomes.With([]);
        }
    }
}
