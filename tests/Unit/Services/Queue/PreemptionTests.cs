using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Queue;

public sealed class PreemptionTests
{
    private const string Low = "'preemptible': true, 'priority': -10";

    [Fact]
    public void A_victim_hears_why_and_runs_again_without_using_a_retry()
    {
        var world = new QueueWorld(1);
        world.Run("low", Low);

        world.Run("urgent");
        Assert.Equal("urgent#1", world.Running);
        Assert.Equal("by the scheduler: Preempted for job urgent, which has priority 0", world.Cluster.Kills.Values.Single());
        world.End("urgent#1");
        world.End("low#1");

        Assert.True(world.Job("low").History.Single() is { State: JobRunState.Succeeded, Attempts: 2, Preemptions: 1 });
    }

    [Theory]
    [InlineData("'priority': -10")]
    [InlineData("'preemptible': true, 'priority': 5")]
    public void Work_that_has_not_opted_in_or_is_not_lower_stays(string fields)
    {
        var world = new QueueWorld(1);
        world.Run("other", fields);

        world.Run("urgent", "'priority': 5");
        world.Pass(30);

        Assert.Equal("other#1", world.Running);
    }

    [Fact]
    public void Only_the_lowest_and_youngest_that_are_needed_go()
    {
        var world = new QueueWorld(6);
        world.Run("old", $"{Low}, 'cpus': 2");
        world.Run("young", $"{Low}, 'cpus': 2");
        world.Run("tiny", "'preemptible': true, 'priority': -20");
        world.Run("higher", "'preemptible': true, 'priority': -5");

        world.Run("urgent", "'cpus': 2, 'mem': 0");

        Assert.Equal("young#1", world.Killed);
    }

    [Theory]
    [InlineData("'cpus': 3")]
    [InlineData("'gpus': 1")]
    [InlineData("'constraints': [['hostname', 'LIKE', 'other']]")]
    [InlineData("'portDefinitions': [{'port': 80}], 'requirePorts': true")]
    public void Nothing_is_killed_for_work_that_would_not_start(string fields)
    {
        var world = new QueueWorld(2, 2);
        world.Run("low", $"{Low}, 'array': '1-4'");

        world.Run("urgent", fields);
        world.Pass(120);

        Assert.Equal("", world.Killed);
    }

    [Fact]
    public void Nothing_is_killed_while_another_agent_has_room()
    {
        var world = new QueueWorld(1, 1);
        world.Run("low", Low);

        world.Deploy("web");

        Assert.Equal("low#1 web#0", world.Running);
        Assert.Equal("", world.Killed);
    }

    [Fact]
    public void Dying_victims_are_not_chosen_again_and_their_room_outlasts_a_failover()
    {
        var world = new QueueWorld(4);
        world.Run("low", $"{Low}, 'array': '1-100', 'taskKillGracePeriodSeconds': 3000");
        world.Cluster.KillsAtOnce = false;
        world.Run("urgent", "'cpus': 2");
        var victims = world.Killed.Split(' ');
        Assert.Equal(2, victims.Length);

        world.End(victims[0], TaskState.Killed);
        world.FailOver();
        world.Deploy("equal");
        world.Pass(100);
        Assert.Equal(victims, world.Killed.Split(' '));
        Assert.Equal(3, world.Cluster.Running.Count);

        world.End(victims[1], TaskState.Killed);
        Assert.Contains("urgent#1", world.Running, StringComparison.Ordinal);
    }

    [Fact]
    public void A_service_gets_room_for_all_its_copies_in_one_grace_period()
    {
        var world = new QueueWorld(3, 3);
        world.Run("low", $"{Low}, 'array': '1-100'");
        world.Cluster.KillsAtOnce = false;

        world.Deploy("web", "'instances': 4");

        Assert.Equal(4, world.Cluster.Kills.Count);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("'labels': {'disruption_max_unavailable': '2'},", 2)]
    [InlineData("'labels': {'disruption_max_unavailable': '0'},", 0)]
    [InlineData("'labels': {'disruption_max_unavailable': '100%'},", 4)]
    public void Copies_go_only_within_their_disruption_budget(string labels, int victims)
    {
        var world = new QueueWorld(2, 2);
        world.Deploy("spare", $"{labels} {Low}, 'instances': 4");

        world.Run("urgent", "'array': '1-4'");
        world.Pass(60);

        Assert.Equal(victims, world.Cluster.Kills.Count);
    }

    [Fact]
    public void Changing_a_priority_replaces_no_copy_and_applies_to_those_that_run()
    {
        var world = new QueueWorld(2);
        world.Deploy("web", "'instances': 2");

        foreach (var priority in new[] { 7, 3, -1 }) world.Deploy("web", $"'instances': 2, 'priority': {priority}, 'preemptible': true");
        world.FailOver();
        Assert.Equal(2, world.Launches.Count);
        Assert.Equal([-1, 3, 7, 0], world.Cluster.Machine.State.Services.Find("/web")!.Versions.Select(one => one.Priority));

        world.Run("urgent");
        Assert.Single(world.Cluster.Kills);
    }

    [Fact]
    public void A_high_priority_needs_a_grant_which_cannot_shrink_below_it()
    {
        var world = new QueueWorld(2);
        Assert.Contains("queue allow 'shop' --max_priority=5",
            world.TryPut("job", "'role': 'shop', 'priority': 5", "shop").Message, StringComparison.Ordinal);
        Assert.Equal(ServiceRefusal.NotGranted, world.Deploy("web", "'role': 'shop', 'priority': 5", "shop").Refusal);

        world.Grant("shop", new("shop", 5, false, []));
        world.FailOver();

        Assert.Null(world.Deploy("web", "'role': 'shop', 'priority': 5", "shop").Refusal);
        Assert.Equal(ServiceRefusal.NotGranted, world.TryPut("job", "'role': 'shop', 'priority': 6", "shop").Refusal);
        Assert.Equal(ServiceRefusal.NotGranted, world.TryPut("job", "'role': 'ads', 'priority': 5", "ads").Refusal);
        Assert.Contains("web has priority 5", world.Grant("shop", null).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Restored_work_loses_the_priority_of_a_withdrawn_grant_in_all_its_versions()
    {
        var world = new QueueWorld(8);
        world.Cluster.Operator = "admin";
        QueueGrant restored = new("shop", 5, false, []);
        world.Grant("shop", restored);
        foreach (var copies in new[] { 1, 2, 3, 1 }) world.Deploy("web", $"'role': 'shop', 'priority': 5, 'instances': {copies}", "shop");
        world.Deploy("low", "'role': 'shop', 'priority': 1", "shop");
        world.Deploy("raised", "'role': 'shop', 'priority': 9", "admin");
        world.Put("job", "'role': 'shop', 'priority': 4", "shop");
        var running = world.Cluster.Running.ToList();

        world.Cluster.Records[(QueueGrant.Kind.Name, "shop")] = restored with { MaxPriority = 2 };
        world.Cluster.Records[(QueueGrant.WithdrawnKind.Name, "shop")] = restored;
        world.FailOver();
        Assert.Empty(world.Cluster.All(QueueGrant.WithdrawnKind));
        world.FailOver();

        Assert.Equal([2, 2, 2, 2, 1, 9], Priorities("/web").Concat(Priorities("/low")).Concat(Priorities("/raised")));
        Assert.Equal(2, world.Job("job").Definition.Priority);
        Assert.Equal(running, world.Cluster.Running);

        IEnumerable<int> Priorities(string id) => world.Cluster.Machine.State.Services.Find(id)!.Versions.Select(one => one.Priority);
    }

    [Fact]
    public void Another_teams_work_is_taken_only_with_a_grant_and_learns_no_name()
    {
        var world = new QueueWorld(1);
        world.Run("low", $"{Low}, 'role': 'ads'", "ads");
        world.Run("secret", "'role': 'shop'", "shop");
        world.Pass(30);
        Assert.Equal("low#1", world.Running);
        Assert.Empty(world.Cluster.Machine.QueueRequests.Read("ads").Entries);

        world.Grant("shop", new("shop", 0, PreemptsOtherTeams: true, []));
        world.Pass(5);

        Assert.Equal("secret#1", world.Running);
        Assert.Contains("for another team's work", world.Cluster.Kills.Values.Single(), StringComparison.Ordinal);
    }

    [Theory, InlineData("ads", "low#1"), InlineData("shop", "urgent#1")]
    public void An_operator_who_changes_a_teams_work_lends_it_no_rights(string victimsRole, string running)
    {
        var world = new QueueWorld(1);
        world.Run("low", $"{Low}, 'role': '{victimsRole}'", victimsRole);
        world.Cluster.Operator = "ops";

        world.Put("urgent", "'role': 'shop'", "ops");
        world.Do(new(JobAction.StartRun, "urgent"), "shop");
        world.Pass(30);

        Assert.Equal(running, world.Running);
    }

    [Fact]
    public void Nothing_is_killed_for_a_role_at_its_limit()
    {
        var world = new QueueWorld(3);
        world.Cluster.Quotas["shop"] = new() { Limits = [new("cpus", 1)] };
        world.Run("first", "'role': 'shop'");
        world.Run("low", $"{Low}, 'role': 'ads', 'array': '1-2'");

        world.Run("urgent", "'role': 'shop'");
        world.Pass(30);

        Assert.Equal("", world.Killed);
    }

    [Fact]
    public void The_quota_that_victims_free_reaches_the_preemptor_too()
    {
        var world = new QueueWorld(2, 1);
        world.Cluster.Quotas["shop"] = new() { Limits = [new("cpus", 2)] };
        world.Run("low", $"{Low}, 'role': 'shop', 'array': '1-9'");
        world.Cluster.KillsAtOnce = false;
        world.Run("urgent", "'role': 'shop', 'cpus': 2");

        Array.ForEach(world.Killed.Split(' '), victim => world.End(victim, TaskState.Killed));
        world.Pass(5);

        Assert.Equal("urgent#1", world.Running);
        Assert.Equal(2, world.Cluster.Kills.Count);
    }

    [Theory]
    [InlineData("'cpus': 3", 3), InlineData("'cpus': 1", 1), InlineData("'cpus': 2, 'array': '1-2'", 4)]
    public void Victims_on_other_agents_free_a_limit(string needs, int victims)
    {
        var world = new QueueWorld(4, 4, 4);
        world.Cluster.Quotas["lab"] = new() { Limits = [new("cpus", 4)] };
        world.Run("other", $"{Low}, 'role': 'ads', 'constraints': [['hostname', 'IS', 'm0']]");
        world.Run("left", $"{Low}, 'role': 'lab', 'array': '1-2', 'constraints': [['hostname', 'IS', 'm0']]");
        world.Run("right", $"{Low}, 'role': 'lab', 'array': '1-2', 'constraints': [['hostname', 'IS', 'm1']]");
        world.Cluster.KillsAtOnce = false;

        world.Run("urgent", $"'role': 'lab', {needs}, 'constraints': [['hostname', 'IS', 'm2']]");
        world.Pass(20);
        Assert.Equal(victims, world.Cluster.Kills.Count);
        world.FailOver();
        Array.ForEach(world.Killed.Split(' '), victim => world.End(victim, TaskState.Killed));
        world.Pass(20);

        Assert.Equal(victims, world.Cluster.Kills.Count);
        Assert.Contains("other#1", world.Running, StringComparison.Ordinal);
        Assert.Equal("Running", world.Runs("urgent"));
    }

    [Fact]
    public void No_further_victim_is_taken_for_quota_that_the_allocator_has_yet_to_free()
    {
        var world = new QueueWorld(4);
        world.Cluster.Quotas["shop"] = new() { Limits = [new("cpus", 4)] };
        world.Run("low", $"{Low}, 'role': 'shop', 'array': '1-4'");
        world.Cluster.KillsAtOnce = false;
        world.Run("urgent", "'role': 'shop', 'cpus': 2");
        world.Cluster.MakesOffers = false;

        world.Cluster.StaleCpus = 2;
        Array.ForEach(world.Killed.Split(' '), victim => world.End(victim, TaskState.Killed));
        world.Pass(3);

        Assert.Equal(2, world.Cluster.Kills.Count);
    }

    [Fact]
    public void A_role_keeps_its_guarantee()
    {
        var world = new QueueWorld(3);
        world.Cluster.Quotas["ads"] = new() { Guarantees = [new("cpus", 2)] };
        world.Run("low", $"{Low}, 'role': 'ads', 'array': '1-3'");

        world.Run("urgent", "'role': 'shop', 'array': '1-3'");
        world.Pass(30);

        Assert.Single(world.Cluster.Kills);
    }

    [Fact]
    public void A_person_can_stop_a_run_while_it_is_preempted()
    {
        var world = new QueueWorld(1);
        world.Run("low", Low);
        world.Cluster.KillsAtOnce = false;
        world.Run("urgent");

        world.Act(JobAction.StopRun, "low");
        world.End("low#1", TaskState.Killed);

        Assert.Equal("Stopped", world.Runs("low"));
    }

    [Fact]
    public void A_service_that_keeps_crashing_stops_preempting()
    {
        var world = new QueueWorld(1);
        world.Run("low", Low);
        world.Deploy("web", "'backoffSeconds': 5");

        for (var crash = 0; crash < 8 && world.Running == "web#0"; crash++)
        {
            world.End("web#0", TaskState.Failed);
            world.Pass(30);
        }

        Assert.Equal("low#1", world.Running);
        Assert.Equal(3, world.Cluster.Kills.Count);
    }

    [Fact]
    public void A_task_whose_agent_died_in_the_middle_of_its_kill_is_killed_again()
    {
        var world = new QueueWorld(1);
        world.Put("job");
        world.Pass(4);

        world.Cluster.Report(new("forgotten"), new("m0"), TaskState.Killing);
        world.Pass(1);

        Assert.Equal("forgotten", world.Killed);
    }
}
