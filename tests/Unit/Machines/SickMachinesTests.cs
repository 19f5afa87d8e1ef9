using System.Collections.Immutable;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.Machines;

public sealed class SickMachinesTests
{
    private readonly AFleet _fleet = new();

    [Fact]
    public void A_sick_machine_is_withheld_until_it_recovers_also_after_a_failover()
    {
        _fleet.Observe(ObservationLevel.Warning, "a").Observe(ObservationLevel.Error, "c", "b");
        Assert.Equal(["b", "c"], _fleet.FailOver().Planner.Withheld);
        Assert.Equal("", _fleet.Cordoned);

        Assert.Equal(["c"], _fleet.Observe(ObservationLevel.Ok, "b").Planner.Withheld);
        Assert.Empty(_fleet.Pass(minutes: 11).Planner.Withheld);
    }

    [Fact]
    public void A_monitor_that_calls_most_machines_sick_stops_no_work()
    {
        Assert.Equal(3, _fleet.Observe(ObservationLevel.Error, "a", "b", "c").Planner.Withheld.Length);
        Assert.Empty(_fleet.Observe(ObservationLevel.Error, "d").Planner.Withheld);
    }

    [Theory]
    [InlineData("shop", "ads", "shop", true), InlineData("shop", "shop/web", "shop", true), InlineData("shop", "shop/web", "ads", false)]
    public void Two_jobs_make_a_machine_sick_unless_one_team_would_take_it_from_another(
        string first, string second, string bystander, bool isSick)
    {
        var failed = Outcomes(TaskState.Failed, ("one", first), ("two", second));
        var finished = Outcomes(TaskState.Finished, ("one", first), ("two", second), ("three", bystander));

        _fleet.Change("b", agent => agent with { Outcomes = finished }).Change("a", agent => agent with { Outcomes = failed });

        Assert.Equal(isSick ? ["a"] : [], _fleet.Planner.Withheld.ToArray());
    }

    [Fact]
    public void A_retired_machine_leaves_no_record_but_one_with_an_agent_keeps_its_own()
    {
        _fleet.Drain("a").Observe(ObservationLevel.Error, "b");
        var info = _fleet.Agents["a"].Info;
        _fleet.Agents.Remove("a");

        _fleet.Pass().Planner.Retire(info, "ada");
        _fleet.Planner.Forget("A");
        _fleet.Planner.Forget("b");

        Assert.Equal(["b"], _fleet.Pass().Backup().Records.OfKind("machine").Select(record => record.Key));
    }

    private ImmutableArray<FrameworkOutcome> Outcomes(TaskState end, params (string Job, string Role)[] jobs)
    {
        var outcomes = new TaskOutcomes();
        foreach (var (job, role) in jobs.SelectMany(one => Enumerable.Repeat(one, FailingMachines.MinFailures)))
        {
            var task = new TaskInfo { Name = job, TaskId = new($"{job}.run-1-1._job.1"), SlaveId = new("s"), Resources = default };
            outcomes.RecordEnd(TaskSummary.Of(new("services"), task) with { State = end, Role = role });
        }

        outcomes.Stamp(_fleet.Now);
        return outcomes.With([]);
    }
}
