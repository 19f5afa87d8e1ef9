using MesosOrleans.Api;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class ProblemRulesTests
{
    private readonly ServiceWorld _world = new();

    private ProblemFacts Facts => new(_world.Now) { Services = _world.Snapshot.View(null), Deployments = _world.Snapshot.History(null) };

    [Fact]
    public void An_ordinary_deployment_is_never_a_problem()
    {
        _world.Invariant = () => Assert.Empty(ProblemRules.Of(Facts));
        _world.Deploy(ServiceWorld.App("v1"));

        Assert.Equal(DeploymentState.Succeeded, _world.Deploy(ServiceWorld.App("v2", 5)).State);
    }

    [Fact]
    public void A_dead_mount_is_a_problem_whose_volume_a_member_does_not_learn()
    {
        var seen = new Observation { Monitor = AgentConditions.MountsMonitor, Level = ObservationLevel.Warning, Message = "nfs/a: Stale" };
        var machines = new MachinesView { Machines = [new() { Name = "m0", Observations = [seen] }] };

        Assert.Contains("nfs/a", Assert.Single(ProblemRules.Of(Facts with { Machines = machines })).Cause);
        Assert.DoesNotContain("nfs/a", Assert.Single(ProblemRules.Of(Facts with { Machines = TaskMentions.Hide(machines) })).Cause);
    }

    [Theory, InlineData(true, "needs_upgrade"), InlineData(false, "address_failing")]
    public void The_silence_of_routers_that_await_their_upgrade_is_no_trouble_of_an_address(bool isOld, string kind)
    {
        _world.Deploy(ServiceWorld.App("v1"));
        var facts = Facts with
        {
            Agents = [new() { Info = new() { Id = new("a"), Hostname = "a" }, Connected = true, NeedsUpgrade = isOld }],
            Addresses = new() { ["/web"] = [new("http://*:80/", [], 0, "no agent has asked the masters for routes")] },
        };

        Assert.Equal(kind, Assert.Single(ProblemRules.Of(facts)).Kind);
    }

    [Theory]
    [InlineData("connection refused", 300, false), InlineData("connection refused", 6, true), InlineData("the answer was 404", 300, true)]
    public void A_start_within_its_grace_period_is_progress(string answer, int grace, bool isProblem)
    {
        _world.Probe = _ => answer;
        var check = new ServiceHealthCheck { IntervalSeconds = 1, GracePeriodSeconds = grace, MaxConsecutiveFailures = 0 };
        _world.Put(ServiceWorld.App("v1", 1) with { HealthChecks = [check, check with { OnAgent = true }] });
        _world.Pass(12);

        Assert.Equal(isProblem, ProblemRules.Of(Facts) is [_]);
        var shown = Assert.Single(new WorkProblems(Facts).AllWithStarts());
        Assert.Equal(isProblem ? "web is down" : "web is starting", shown.Summary);
        Assert.Contains(answer, shown.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void A_refusing_copy_with_fewer_ports_than_its_service_is_explained()
    {
        var app = ServiceWorld.App("v1", 1);
        _world.Deploy(app with { Task = app.Task with { Ports = [new()] } });
        var old = _world.Web.Tasks[0];
        _world.Put(app with { Task = app.Task with { Ports = [new(), new() { Name = "second" }], Mem = 1e9 } });

        var problems = ProblemRules.Of(Facts with { FailingClients = new() { ["/web"] = new("/web", "refused", old.Id, "m:1") } });

        Assert.Contains("0.0.0.0", problems.Single(one => one.Kind == Problem.ClientsFailing).Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void A_replaced_copy_is_not_blamed_while_the_service_scales_up()
    {
        _world.Deploy(ServiceWorld.App("v1", 1));
        _world.Report(_world.Running[^1], TaskState.Failed);
        _world.Pass(20);
        _world.Invariant = () => Assert.Empty(ProblemRules.Of(Facts));

        Assert.Equal(DeploymentState.Succeeded, _world.Deploy(ServiceWorld.App("v1", 3)).State);
    }

    [Fact]
    public void A_crash_loop_shows_while_the_copy_is_up_and_ends_when_it_stays_up()
    {
        _world.Deploy(ServiceWorld.App("v1", 1));
        for (var crash = 0; crash < 3; crash++)
        {
            Assert.Empty(ProblemRules.Of(Facts));
            _world.Report(_world.Running[^1], TaskState.Failed);
            _world.Pass(20);
        }

        Assert.Equal("web keeps crashing", Assert.Single(ProblemRules.Of(Facts)).Summary);
        _world.Pass(60);
        Assert.Empty(ProblemRules.Of(Facts));
    }

    [Fact]
    public void The_problems_of_the_cluster_come_with_causes_first_and_commands_that_are_safe_to_paste()
    {
        var (now, framework) = (_world.Now, new FrameworkId("f"));
        var agent = new SlaveView { Info = new() { Hostname = "a", Id = new("1") }, Connected = true };
        var problems = ProblemRules.Of(new(now)
        {
            Agents =
            [
                agent with { OfferedSince = now.AddMinutes(-1), OfferedShares = [new(new(framework, "*"), default)] },
                new() { Info = agent.Info with { Id = new("replaced") } }, new() { Info = new() { Hostname = "b", Id = new("2") } },
                new() { Info = new() { Hostname = "gone", Id = new("3") }, RegisteredAt = now },
            ],
            OfferHolders = new Dictionary<FrameworkId, FrameworkInfo> { [framework] = new() { Name = "hog" } },
            Machines = new() { Machines = [new() { Name = "c;d", State = MachineState.Draining, Since = now.AddMinutes(-1) }] },
            Log = (true, ["r3 is down"]),
            Certificates = [("old", now.AddDays(3), TimeSpan.FromDays(90)), ("short-lived", now.AddDays(3), TimeSpan.FromDays(4))],
            Unread = [("services", "timeout")],
        });

        Assert.Equal(
            "log_degraded:log unknown:agents unknown:masters machine_lost:gone drain_blocked:c;d offers_hoarded:hog "
                + "certificate_expiring:old",
            string.Join(' ', problems.Select(one => $"{one.Kind}:{one.Subject}")));
        Assert.Equal("mesos drain --dry_run 'c;d'", problems.Single(one => one.Kind == Problem.DrainBlocked).Next);
    }

    [Fact]
    public void A_blocked_drain_names_the_copy_and_what_keeps_it()
    {
        _world.Deploy(ServiceWorld.App("v1", 1));
        var machine = new MachineView { Name = "m", State = MachineState.Draining, Agents = [_world.Running[0].SlaveId.Value] };
        var facts = Facts with { Machines = new() { Machines = [machine with { Since = _world.Now.AddMinutes(-1) }] } };

        Assert.Equal("web#0 cannot leave: no room", Assert.Single(ProblemRules.Of(facts with { WhyWaiting = _ => "no room" })).Cause);
    }

    [Theory, InlineData(1, null, "moves", 1), InlineData(1, "no room", "waits", 1), InlineData(3, "no room", "stops", 2)]
    public void The_forecast_of_a_drain_is_what_the_scheduler_then_does(int copies, string? obstacle, string effect, int left)
    {
        var unique = new PlacementConstraint { Field = "hostname", Operator = ConstraintOperator.Unique };
        var pinned = unique with { Operator = ConstraintOperator.Is, Value = _world.Agents["m0"].Hostname };
        _world.Deploy(ServiceWorld.App("v1", copies, effect == "waits" ? pinned : unique));
        _world.Draining.Add(_world.Running[0].SlaveId.Value);

        Assert.Equal(effect, DrainForecast.Of(_world.Web, _world.Draining, new Moves(0, obstacle), force: false).Effect);
        _world.Pass(90);
        Assert.Equal(
            (left, effect == "waits"), (_world.Running.Count, _world.Running.Exists(one => _world.Draining.Contains(one.SlaveId.Value))));
    }

    [Fact]
    public void A_timeline_keeps_its_start_and_its_newest_events()
    {
        System.Collections.Immutable.ImmutableArray<TaskEvent> events = [];
        for (var i = 0; i < 1000; i++) events = new TaskEvent(default, $"{i}", new('x', 9999)).AppendTo(events);

        Assert.Equal((32, "0", "999", 1025), (events.Length, events[0].Kind, events[^1].Kind, events[0].Message.Length));
    }
}
