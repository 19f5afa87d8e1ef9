using CsCheck;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using Xunit;
using static MesosOrleans.Tests.Unit.Services.Scheduler.ServiceWorld;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class ServiceDeploymentTests
{
    private readonly ServiceWorld _world = new();

    [Fact]
    public void Any_changes_and_failovers_keep_the_promises_and_leave_no_copy_over() =>
        Gen.Select(Gen.Int[1, 6], Gen.Int[0, 4], Gen.Int[0, 4], Gen.Select(Gen.Int[0, 7], Gen.Int[0, 12]).Array[1, 12]).Sample(
            (count, minimum, over, steps) =>
            {
                var world = new ServiceWorld();
                var policy = App("").Update with { MinimumHealthCapacity = minimum / 4.0, MaximumOverCapacity = over / 4.0 };
                var keep = ((count * minimum) + 3) / 4;
                ServiceResult Force(string command) => world.Change(
                    new() { Force = true, Edits = [new() { Id = "/web", Definition = App(command, count) with { Update = policy } }] });
                world.Settle(Force("v0"));
                world.Invariant = () =>
                {
                    Assert.InRange(world.Running.Count, 0, Math.Max(keep + 1, count + (count * over / 4)));
                    Assert.InRange(world.Web.Tasks.Count(task => task.Healthy == true), keep, int.MaxValue);
                };
                foreach (var (action, seconds) in steps)
                {
                    if (action < 5) Force(action switch { 3 => "sick", 4 => "crash", _ => $"v{action}" });
                    else if (action < 7) world.FailOver();
                    else world.Ask(requests => requests.Cancel(world.Web.DeploymentId ?? "", revert: true, null));
                    world.Pass(seconds);
                }

                Assert.Equal(DeploymentState.Succeeded, world.Settle(Force("last")).State);
                Assert.Equal(Enumerable.Repeat("last", count), world.Commands.Split(' '));
            },
            iter: 60);

    [Theory]
    [InlineData("crash")]
    [InlineData("sick")]
    public void A_broken_version_goes_back_to_the_same_copies(string broken)
    {
        _world.Deploy(App("v1"));
        var before = _world.Running.ToList();

        var failed = _world.Deploy(App(broken));

        Assert.Equal(DeploymentState.Failed, failed.State);
        Assert.StartsWith("/web made no progress for 20 s: 0 of 3 copies are healthy.", failed.Message, StringComparison.Ordinal);
        Assert.Equal(DeploymentState.Succeeded, _world.Snapshot.Deployments[failed.RevertedBy!].State);
        Assert.Equal(before, _world.Running);
    }

    [Fact]
    public void A_version_that_became_healthy_after_its_deadline_can_be_gone_back_to()
    {
        _world.Draining.UnionWith(_world.Agents.Keys);
        Assert.EndsWith("No offer fits 3 of them.", _world.Deploy(App("v1")).Message, StringComparison.Ordinal);
        _world.Draining.Clear();
        _world.Pass(5);

        _world.Deploy(App("sick"));

        Assert.Equal("v1 v1 v1", _world.Commands);
    }

    [Fact]
    public void A_copy_that_crashed_during_a_failover_has_not_passed_its_trial()
    {
        _world.Deploy(App("v1", 1));
        _world.Put(App("v2", 1) with { HealthChecks = [] });
        _world.Pass(2);
        _world.Report(_world.Running[1], TaskState.Failed);

        _world.FailOver(seconds: 30);

        Assert.Empty(_world.Web.Stopping);
    }

    [Fact]
    public void An_update_that_matches_no_agent_goes_back()
    {
        var app = App("v1") with { EveryAgent = true };
        _world.Deploy(app);

        Assert.Equal(DeploymentState.Failed, _world.Deploy(app with { Task = app.Task with { Cpus = 9 } }).State);
        Assert.Equal((3, "v1 v1 v1"), (_world.Launches.Count, _world.Commands));
    }

    [Fact]
    public void A_failed_change_of_several_services_goes_back_whole()
    {
        var db = App("db1", 1) with { Id = "/db" };
        _world.Deploy(db, App("v1", 1));

        _world.Deploy(db with { Task = db.Task with { Cmd = "db2" } }, App("sick", 1) with { Dependencies = ["/db"] });

        Assert.Contains(_world.Launches, launch => launch.Task.Command!.Value == "db2");
        Assert.Equal("db1 v1", _world.Commands);
    }

    [Fact]
    public void Repeating_a_change_does_nothing_unless_it_failed()
    {
        _world.Deploy(App("crash"));
        Assert.Equal(DeploymentState.Failed, _world.Deploy(App("crash")).State);
        _world.Deploy(App("v1"));

        Assert.Empty(_world.Deploy(App("v1")).Actions);
        Assert.Equal(10_000, _world.Web.Definition.Task.Ports[0].Port);
        Assert.Equal(10_001, _world.Put(App("v1") with { Id = "/other" }).Definitions[0].Task.Ports[0].Port);
    }

    [Fact]
    public void Canaries_wait_for_promotion_while_the_old_version_is_kept_whole()
    {
        _world.Deploy(App("v1"));
        var result = _world.Put(App("v2") with { Update = App("").Update with { Canaries = 1 } });
        Assert.Equal(ServiceRefusal.Invalid, _world.Ask(requests => requests.Promote(result.Deployment!.Id, null)).Refusal);
        _world.Report(_world.Running[0], TaskState.Failed);
        _world.FailOver();

        Assert.True(_world.Settle(result).AwaitsPromotion);
        Assert.Equal("v1 v1 v1 v2", _world.Commands);

        Assert.Equal(DeploymentState.Succeeded, _world.Settle(_world.Ask(requests => requests.Promote(result.Deployment!.Id, null))).State);
        Assert.Equal("v2 v2 v2", _world.Commands);
    }

    [Theory]
    [InlineData("v2", "v2 v2 v2", 6)]
    [InlineData("sick", "v1 v1 v1", 4)]
    public void Only_healthy_canaries_promote_themselves(string command, string outcome, int launches)
    {
        _world.Deploy(App("v1"));

        _world.Deploy(App(command) with { Update = App("").Update with { Canaries = 1, AutoPromote = true } });

        Assert.Equal((outcome, launches), (_world.Commands, _world.Launches.Count));
    }

    [Fact]
    public void Dependencies_start_first_and_stop_last_and_deleting_leaves_only_history()
    {
        _world.Invariant = () => Assert.NotEqual("web", _world.Commands);
        _world.Deploy(App("web", 1) with { Dependencies = ["/data"] }, App("db", 1) with { Id = "/data/db" });
        Assert.True(_world.Launches[0].At < _world.Launches[1].At);

        _world.Settle(_world.Change(new() { Edits = [new() { Id = "/data/db" }, new() { Id = "/web" }] }));

        Assert.Empty(_world.Running);
        Assert.Equal(
            [ServiceRecords.Deployment.Name, UsageLedger.Kind.Name], _world.Records.Keys.Select(key => key.Kind).Distinct().Order());
    }

    [Fact]
    public void A_refused_or_planned_change_stores_nothing()
    {
        _world.Put(App("v1") with { Dependencies = ["/db"] });
        var (before, other) = (_world.Records.ToDictionary(), App("v1") with { Id = "/db" });
        var edit = new ServiceEdit { Id = "/web", Definition = App("v2") with { Task = App("v2").Task with { User = "guest" } } };

        Assert.Equal([_world.Web.DeploymentId!], _world.Put(other, App("v2")).LockedBy.ToList());
        Assert.Equal("The dependencies form a cycle: /db -> /web -> /db.", _world.Put(other with { Dependencies = ["/web"] }).Message);
        Assert.Equal("/id", _world.Put(other with { Id = "/web/below" }).Path);
        Assert.Equal("/id", _world.Put(other, other).Path);
        Assert.Equal("/container/volumes", _world.Put(App("v1") with { Volumes = [new() { ContainerPath = "data", Size = 1 }] }).Path);
        Assert.Equal(ServiceRefusal.Exists, _world.Change(new() { Edits = [edit with { MustBeNew = true }] }).Refusal);
        Assert.Equal(
            ServiceRefusal.Stale, _world.Change(new() { Edits = [edit with { ExpectedVersion = _world.Now.AddDays(1) }] }).Refusal);
        Assert.Equal(ServiceRefusal.Forbidden, _world.Change(new() { Edits = [edit], Force = true, Principal = "guest" }).Refusal);
        Assert.Equal(ServiceRefusal.Forbidden, _world.Ask(requests => requests.Cancel(_world.Web.DeploymentId!, false, "guest")).Refusal);
        Assert.Equal(DeploymentActionType.Restart, _world.Change(new() { Edits = [edit], DryRun = true }).Deployment!.Actions[0].Type);
        Assert.Equal(before, _world.Records);
    }

    [Fact]
    public void Undoing_a_forced_update_skips_the_version_that_was_never_healthy()
    {
        _world.Deploy(App("v1"));
        _world.Put(App("sick"));
        var forced = _world.Change(new() { Force = true, Edits = [new() { Id = "/web", Definition = App("crash") }] });

        var undoing = _world.Settle(_world.Ask(requests => requests.Cancel(forced.Deployment!.Id, revert: true, null)));

        Assert.Equal((DeploymentState.Succeeded, "v1 v1 v1"), (undoing.State, _world.Commands));
    }

    [Fact]
    public void A_service_whose_role_was_removed_can_be_deleted_but_not_updated_in_that_role()
    {
        _world.Deploy(App("v1") with { Task = App("v1").Task with { Role = "old" } });
        _world.RemovedRole = "old";

        Assert.Equal("no such role", _world.Put(_world.Web.Definition with { Instances = 4 }).Message);
        _world.Settle(_world.Change(new() { Edits = [new() { Id = "/web" }] }));

        Assert.Empty(_world.Running);
    }

    [Fact]
    public void Old_versions_are_forgotten_unless_a_copy_runs_them()
    {
        for (var round = 0; round < 60; round++)
        {
            _world.Deploy(App("v1", 1 + (round % 2)));
        }

        _world.FailOver();

        Assert.Equal(51, _world.Snapshot.Services["/web"].Versions.Length);
        Assert.Equal(_world.Launches[0].Task.TaskId.Value, _world.Web.Tasks[0].Id);
    }
}
