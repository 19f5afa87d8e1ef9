using System.Collections.Immutable;
using MesosOrleans.Machines;
using Xunit;

namespace MesosOrleans.Tests.Unit.Machines;

/// <summary>The silo's action "power" stands for one that erases the machine.</summary>
public sealed class MachineVolumesTests
{
    private static readonly MachineSettings Erase =
        new() { Repair = RepairMode.Act, RepairActions = ["power"], DestructiveActions = ["power"] };

    private readonly AFleet _fleet = new(Erase);

    [Fact]
    public void The_volume_of_a_removed_agent_outlasts_an_undrain_a_restore_and_the_history()
    {
        Join("old", 1, "db/data").Drain("a");
        Remove("old").Undrain("a").Restore(_fleet.Backup()).Pass(TimeSpan.FromDays(100).TotalMinutes);

        AssertSpared("left volume db/data");
    }

    [Fact]
    public void A_record_without_agents_is_no_evidence()
    {
        _fleet.Settings = new();
        _fleet.FailOver().Drain("a").Undrain("a");
        Remove("a").Settings = Erase;
        _fleet.FailOver();

        AssertSpared("no agent of the machine");
    }

    [Theory, InlineData(1), InlineData(40)]
    public void An_agent_may_have_made_a_volume_just_before_it_left_until_an_operator_says_otherwise(int agents)
    {
        for (var port = 1; port <= agents; port++)
        {
            Join($"old{port}", port);
            Remove($"old{port}");
        }

        AssertSpared("--forget_volumes");
        _fleet.Accept(_fleet.Planner.Undrain(new() { Machines = ["a"], ForgetVolumes = true }, "ada")).FailOver();
        Assert.Equal("a:power", Sicken().Actions);
    }

    [Fact]
    public void A_new_agent_ID_answers_for_the_old_one_once_it_has_shown_its_volumes()
    {
        Join("old", 1, "db/data");
        Remove("old");
        Join("new", 1);
        AssertSpared("left volume db/data");

        Join("new", 1, "db/data").Undrain("a");
        AssertSpared("agent new has volume db/data");

        Join("new", 1).Undrain("a");
        Assert.Equal("a:power", Sicken().Actions);
    }

    [Theory]
    [InlineData(true, false, "a:restart a:power"), InlineData(false, false, "a:restart"), InlineData(true, true, "a:restart")]
    public void A_machine_that_dies_in_repair_is_erased_only_if_it_was_empty_to_the_end(bool isSeenToEnd, bool failsOver, string actions)
    {
        _fleet.Settings = Erase with { RepairActions = ["restart", "power"] };
        _fleet.FailOver();
        Sicken().EndAction("a").Change("a", agent => isSeenToEnd ? agent with { Presence = AgentPresence.Disconnected } : agent);
        _fleet.Change("a", agent => new() { Info = agent.Info, Presence = AgentPresence.Unreachable });

        Assert.Equal(actions, (failsOver ? _fleet.FailOver() : _fleet).Pass(16).Actions);
    }

    [Fact]
    public void A_survey_that_inspects_no_agent_keeps_the_volumes_and_stores_nothing()
    {
        Join("old", 1, "db/data");
        _fleet.Planner.See(new([.. _fleet.Agents.Values.Select(agent => new InspectedAgent { Info = agent.Info })], new()), _fleet.Now);

        Assert.Null(_fleet.Planner.Step().Store);
    }

    [Fact]
    public void A_retired_machine_is_not_listed() =>
        Assert.DoesNotContain(Remove("a").Planner.View(brief: false).Machines, machine => machine.Name == "a");

    private AFleet Join(string id, int port, params ImmutableArray<string> volumes)
    {
        var first = _fleet.Agents["a"];
        _fleet.Agents[id] =
            first with { Info = first.Info with { Id = new(id), Port = port }, HasVolumes = !volumes.IsEmpty, Volumes = volumes };
        return _fleet.Pass();
    }

    private AFleet Remove(string id)
    {
        _fleet.Agents.Remove(id);
        return _fleet.Pass();
    }

    private AFleet Sicken() => _fleet.Observe(ObservationLevel.Error, "a");

    private void AssertSpared(string why)
    {
        Assert.Equal(("", MachineState.Failed), (Sicken().Actions, _fleet["a"].State));
        Assert.Contains(why, _fleet["a"].Detail, StringComparison.Ordinal);
    }
}
