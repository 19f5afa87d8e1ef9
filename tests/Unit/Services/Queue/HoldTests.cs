using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Queue;

public sealed class HoldTests
{
    [Fact]
    public void Services_and_jobs_get_room_in_the_order_of_their_priorities()
    {
        var world = new QueueWorld(1);
        world.Run("first");
        world.Run("low", "'priority': -1");
        world.Run("equal");
        world.Deploy("web");
        world.Run("high", "'priority': 1");
        Assert.Equal(["high", "web", "equal", "low"], world.Cluster.Machine.QueueRequests.Read(null).Entries.Select(entry => entry.Name));

        world.End("first#1");
        Assert.Equal("high#1", world.Running);
        world.End("high#1");
        Assert.Equal("web#0", world.Running);
    }

    [Fact]
    public void Small_tasks_do_not_starve_a_large_one_even_across_a_failover()
    {
        var world = Busy("");

        world.End("small#1.1");
        world.FailOver();
        Assert.Equal("small#1.2 small#1.3", world.Running);
        world.End("small#1.2");
        world.End("small#1.3");

        Assert.Equal("large#1", world.Running);
        world.End("large#1");
        Assert.Equal("small#1.4 small#1.5 small#1.6", world.Running);
    }

    [Fact]
    public void Work_that_waits_for_its_quota_keeps_that_from_its_role_and_no_room_from_others()
    {
        var world = new QueueWorld(5);
        world.Cluster.Quotas["lab"] = new() { Limits = [new("cpus", 4)] };
        world.Run("first", "'role': 'lab', 'cpus': 3");
        world.Run("large", "'role': 'lab', 'cpus': 2");
        world.Pass(10);
        Assert.StartsWith("it waits for its role's quota", HoldReasonOf(world, "large"), StringComparison.Ordinal);

        world.Run("small", "'role': 'lab'");
        world.Run("other", "'role': 'shop'");
        world.Pass(10);
        Assert.Equal("first#1 other#1", world.Running);

        world.End("first#1");
        world.Pass(10);
        Assert.Equal("large#1 other#1 small#1", world.Running);
    }

    [Fact]
    public void Work_that_waits_for_a_child_roles_limit_leaves_the_siblings_alone()
    {
        var world = new QueueWorld(8);
        world.Cluster.Quotas["lab"] = new() { Limits = [new("cpus", 8)] };
        world.Cluster.Quotas["lab/test"] = new() { Limits = [new("cpus", 1)] };
        world.Run("first", "'role': 'lab/test'");
        world.Run("second", "'role': 'lab/test'");
        world.Pass(10);

        world.Run("sibling", "'role': 'lab/prod', 'priority': -1");
        world.Pass(15);

        Assert.Equal("first#1 sibling#1", world.Running);
    }

    [Fact]
    public void Work_keeps_the_quota_that_tasks_on_several_agents_free()
    {
        var world = new QueueWorld(4, 4);
        world.Cluster.Quotas["lab"] = new() { Limits = [new("cpus", 2)] };
        world.Run("left", "'role': 'lab', 'constraints': [['hostname', 'IS', 'm0']]");
        world.Run("right", "'role': 'lab', 'constraints': [['hostname', 'IS', 'm1']]");
        world.Run("large", "'role': 'lab', 'cpus': 2");
        world.Pass(10);
        world.Run("small", "'role': 'lab'");

        world.End("left#1");
        world.Pass(10);
        world.End("right#1");
        world.Pass(10);

        Assert.Equal("large#1", world.Running);
    }

    [Fact]
    public void Work_that_may_not_preempt_a_guaranteed_task_names_the_guarantee()
    {
        var world = new QueueWorld(1);
        world.Cluster.Quotas["ads"] = new() { Guarantees = [new("cpus", 1)] };
        world.Run("spare", "'role': 'ads', 'priority': -10, 'preemptible': true");
        world.Run("urgent", "'role': 'shop'");
        world.Pass(10);

        Assert.StartsWith("another role's guarantee keeps the room", HoldReasonOf(world, "urgent"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_hold_behind_another_teams_preemptible_task_names_the_grant()
    {
        var world = new QueueWorld(1);
        world.Run("spare", "'role': 'ada', 'priority': -10, 'preemptible': true", "ada");
        world.Run("urgent", "'role': 'bob'", "bob");
        world.Pass(10);

        Assert.Contains("--preempt_other_teams", HoldReasonOf(world, "urgent"), StringComparison.Ordinal);
    }

    [Theory, InlineData("ada"), InlineData("cy")]
    public void Small_tasks_of_any_role_do_not_starve_a_backup(string role)
    {
        var world = new QueueWorld("cpus:8;mem:1000;disk:100");
        const string Volume = "'container': {'volumes': [{'containerPath': 'data', 'mode': 'RW', 'persistent': {'size': 1}}]}";
        const string Backup = "'backup': {'repository': '/backups', 'passwordSecret': 'key', 'stop': false}";
        world.Deploy("db", $"'role': 'cy', 'mem': 700, {Volume}, {Backup}");
        world.Run("small", $"'role': '{role}', 'array': '1-99', 'mem': 100, 'priority': -10");
        var policy = world.Cluster.Machine.State.Services.Find("/db")!.Definition.Backup;
        world.Cluster.Ask((machine, _) => machine.Volumes.Requests.Start(new(VolumeOperationKind.Backup, "/db", 0) { Policy = policy }));
        world.Pass(10);

        Array.ForEach(["small#1.1", "small#1.2", "small#1.3"], name => world.End(name));

        Assert.Single(world.Cluster.Running, task => task.Setup?.Helper is not null);
        Assert.Equal(0, world.Holds);
    }

    [Fact]
    public void Only_work_that_ends_in_time_fills_the_gap()
    {
        var world = Busy("'timeLimitSeconds': 100");
        world.Run("long", "'timeLimitSeconds': 200");
        world.Run("endless");
        world.Run("short", "'timeLimitSeconds': 20");

        world.End("small#1.1");

        Assert.Equal("short#1 small#1.2 small#1.3", world.Running);
    }

    [Fact]
    public void A_hold_keeps_only_what_its_work_needs()
    {
        var world = new QueueWorld(4);
        world.Run("memory", "'mem': 90000");
        world.Run("large", "'mem': 90000, 'cpus': 2");
        world.Pass(10);

        world.Run("small", "'array': '1-3', 'mem': 0");

        Assert.Equal("memory#1 small#1.1", world.Running);
    }

    [Fact]
    public void Work_that_no_wait_could_help_holds_nothing()
    {
        var world = new QueueWorld(4);
        world.Deploy("web", "'instances': 2");
        world.Run("beside", "'cpus': 3");
        world.Run("huge", "'cpus': 5");
        world.Run("elsewhere", "'constraints': [['hostname', 'LIKE', 'other']]");
        world.Pass(60);

        world.Run("small");

        Assert.Equal(0, world.Holds);
        Assert.Equal("small#1 web#0 web#1", world.Running);
    }

    [Theory, InlineData(""), InlineData("'timeLimitSeconds': 30000000")]
    public void A_task_that_never_ends_cannot_keep_room_idle_for_good(string fields)
    {
        var world = Busy(fields);
        world.End("small#1.1");

        world.Pass(601);
        Assert.Equal("small#1.2 small#1.3 small#1.4", world.Running);

        world.Pass(620);
        world.End("small#1.2");
        world.Pass(900);
        Assert.Equal("small#1.3 small#1.4", world.Running);
    }

    [Fact]
    public void A_crashed_copy_gets_its_room_back_beside_the_hold_of_an_equal_job()
    {
        var world = new QueueWorld(3);
        world.Deploy("web");
        world.Run("small");
        world.Run("large", "'cpus': 2");
        world.Pass(10);
        Assert.Equal(1, world.Holds);

        world.End("web#0", TaskState.Failed);
        world.Pass(3);

        Assert.DoesNotContain("small#1 large", world.Running, StringComparison.Ordinal);
        world.End("small#1");
        Assert.Equal("large#1 web#0", world.Running);
    }

    [Fact]
    public void A_hold_ends_with_its_work()
    {
        var world = Busy("");
        world.End("small#1.1");

        world.Act(MesosOrleans.Services.Jobs.JobAction.StopRun, "large");

        Assert.Equal("small#1.2 small#1.3 small#1.4", world.Running);
    }

    [Theory]
    [InlineData(-100, 0)]
    [InlineData(100, 1)]
    public void Another_frameworks_task_is_awaited_only_if_it_has_overtaken_the_work(int startsAfter, int holds)
    {
        var world = new QueueWorld(2);
        var started = new TaskStatus
        {
            TaskId = new("foreign"),
            State = TaskState.Running,
            Timestamp = world.Cluster.Now.AddSeconds(startsAfter).ToUnixTimeSeconds(),
        };
        world.Cluster.Foreign.Add(new()
        {
            Name = "foreign",
            TaskId = started.TaskId,
            FrameworkId = new("other"),
            SlaveId = new("m0"),
            State = TaskState.Running,
            Resources = Resources.Parse("cpus:1"),
            Statuses = [started],
        });

        world.Run("large", "'cpus': 2, 'priority': 100");
        world.Pass(10);

        Assert.Equal(holds, world.Holds);
        Assert.Empty(world.Cluster.Kills);
    }

    /// <summary>An array of small tasks fills the agent, and a job that needs all of it has a hold.</summary>
    private static QueueWorld Busy(string fields)
    {
        var world = new QueueWorld(3);
        world.Put("small", $"'array': '1-100', {fields}");
        world.Put("large", "'cpus': 3");
        world.Start("small");
        world.Start("large");
        world.Pass(5);
        Assert.Contains("waits for 3 tasks",
            world.Cluster.Machine.QueueRequests.Read(null).Entries.Single(one => one.Name == "large").HoldReason, StringComparison.Ordinal);
        return world;
    }

    private static string? HoldReasonOf(QueueWorld world, string name) =>
        world.Cluster.Machine.QueueRequests.Read(null).Entries.Single(entry => entry.Name == name).HoldReason;
}
