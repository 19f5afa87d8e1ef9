using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using Xunit;
using static MesosOrleans.Tests.Unit.Services.Scheduler.GroupWorld;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class DeploymentJobTests
{
    private static readonly ServiceDefinition Db = App("{'id': 'db', 'cmd': 'db'}");
    private static readonly ServiceDefinition Proxy = App("{'id': 'proxy', 'cmd': 'proxy', 'dependencies': ['web']}");
    private static readonly JobDefinition Migrate = Job("{'id': 'migrate', 'cmd': 'migrate', 'dependencies': ['db']}");

    private readonly GroupWorld _world = new();

    private int Runs => _world.Launches.Count(task => task.Command!.Value.StartsWith("migrate", StringComparison.Ordinal));

    [Fact]
    public void A_job_runs_once_between_its_dependencies_and_its_dependants_across_failovers()
    {
        var started = _world.Apply([Proxy, Web("web1"), Db], [Migrate]);
        _world.FailOver();
        Assert.Equal("db migrate", _world.Commands);

        _world.End("migrate", TaskState.Finished);
        _world.FailOver();

        Assert.Equal(["db", "migrate", "web1", "proxy"], _world.Launches.Select(task => task.Command!.Value));
        Assert.Equal(DeploymentState.Succeeded, _world.Outcome(started).State);
    }

    [Fact]
    public void Repeating_scaling_restarting_and_changing_a_neighbour_run_no_job()
    {
        Deploy();

        _world.Apply([Db, Web("web1")], [Migrate]);
        _world.Apply([Web("web1") with { Instances = 2 }]);
        _world.Ask(requests => requests.Change(new() { Edits = [new() { Id = "/shop/web", Definition = Web("web1"), Restart = true }] }));
        _world.Apply([Proxy, App("{'id': 'db', 'cmd': 'db2'}")]);

        Assert.Equal("db2 proxy web1", _world.Commands);
        Assert.Equal(1, Runs);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void After_a_failure_the_dependant_stays_as_it_was_until_the_job_succeeds(bool autoRevert)
    {
        Deploy();
        var copy = _world.Running.Single(task => task.Command!.Value == "web1");
        var next = Web("web2");
        next = next with { Update = next.Update with { AutoRevert = autoRevert } };

        var failed = _world.Apply([next]);
        _world.End("migrate", TaskState.Failed);
        _world.FailOver();

        Assert.StartsWith("Run 2 of job shop/migrate did not succeed", _world.Outcome(failed).Message, StringComparison.Ordinal);
        Assert.Contains(copy, _world.Running);
        Assert.Equal("db web1", _world.Commands);

        _world.Apply([next]);
        _world.End("migrate", TaskState.Finished);
        Assert.Equal("db web2", _world.Commands);
    }

    [Fact]
    public void New_dependants_never_start_without_their_job_however_the_deployment_ends()
    {
        var cancelled = _world.Apply([Db, Web("web1"), Proxy], [Migrate]);
        _world.Ask(requests => requests.Cancel(cancelled.Deployment!.Id, revert: false, null));
        _world.End("migrate", TaskState.Failed);
        _world.Apply([Web("web1") with { Instances = 0 }]);
        _world.FailOver();
        Assert.Equal("db", _world.Commands);
        Assert.Contains("job shop/migrate", _world.Snapshot.Services["/shop/proxy"].Status.HoldReason, StringComparison.Ordinal);

        _world.Apply([Web("web1"), Proxy]);
        Assert.Equal("db migrate", _world.Commands);
        _world.End("migrate", TaskState.Finished);
        Assert.Equal("db proxy web1", _world.Commands);
    }

    [Fact]
    public void A_changed_job_runs_alone_and_again_with_the_same_file_if_it_has_failed()
    {
        Deploy();
        var changed = Job("{'id': 'migrate', 'cmd': 'migrate2'}");

        _world.Apply([Db, Web("web1")], [changed]);
        _world.End("migrate2", TaskState.Failed);
        var repeated = _world.Apply([Db, Web("web1")], [changed]);
        _world.End("migrate2", TaskState.Finished);
        _world.Apply([Db, Web("web1")], [changed]);

        Assert.Equal(DeploymentState.Succeeded, _world.Outcome(repeated).State);
        Assert.Equal(3, Runs);
    }

    [Fact]
    public void A_forced_deployment_lets_the_active_run_end_and_does_not_count_it()
    {
        _world.Apply([Db, Web("web1")], [Migrate]);
        var changed = Job("{'id': 'migrate', 'cmd': 'migrate2'}");
        Assert.Equal(ServiceRefusal.Locked, _world.Apply([], [changed]).Refusal);

        _world.Apply([Web("web2")], [changed], force: true);
        Assert.Equal("db migrate", _world.Commands);
        _world.End("migrate", TaskState.Finished);

        Assert.Equal("db migrate2", _world.Commands);
    }

    [Fact]
    public void A_chain_of_jobs_stops_at_its_first_failure()
    {
        var second = Job("{'id': 'migrate', 'cmd': 'migrate', 'dependencies': ['first']}");
        var failed = _world.Apply([Web("web1")], [second, Job("{'id': 'first', 'cmd': 'one'}")]);

        _world.End("one", TaskState.Failed);

        Assert.Equal(DeploymentState.Failed, _world.Outcome(failed).State);
        Assert.Equal("", _world.Commands);
    }

    [Fact]
    public void A_cycle_through_a_job_is_refused_and_stores_nothing()
    {
        var refused = _world.Apply([Web("web1")], [Job("{'id': 'migrate', 'cmd': 'migrate', 'dependencies': ['web']}")]);

        Assert.Contains("/shop/web -> job shop/migrate -> /shop/web", refused.Message, StringComparison.Ordinal);
        Assert.Empty(_world.Machine.Jobs.Definitions);
    }

    [Fact]
    public void Another_owner_can_neither_start_a_job_nor_cancel_its_deployment()
    {
        Deploy();

        _world.Apply([App("{'id': 'guest', 'cmd': 'guest', 'user': 'guest', 'dependencies': ['migrate']}")], principal: "guest");
        Assert.Equal(1, Runs);

        var own = _world.Apply([], [Job("{'id': 'migrate', 'cmd': 'migrate2'}")]);
        Assert.Equal(ServiceRefusal.Forbidden, _world.Ask(requests => requests.Cancel(own.Deployment!.Id, revert: false, "guest")).Refusal);
    }

    [Fact]
    public void Another_owners_service_of_the_same_name_does_not_hide_a_job()
    {
        Deploy();
        _world.Apply([App("{'id': 'migrate', 'cmd': 'guest', 'user': 'guest'}")], principal: "guest");

        _world.Apply([Web("web2")]);

        Assert.Equal("db guest migrate web1", _world.Commands);
    }

    [Fact]
    public void A_groups_dependency_starts_no_job()
    {
        Deploy();
        ServiceGroup planted = new() { Id = "/fresh", Dependencies = ["/shop/migrate"] };
        _world.Ask(requests => requests.Change(new() { PutGroups = [planted], Principal = "guest" }));

        _world.Apply([App("{'id': 'own', 'cmd': 'own'}") with { Id = "/fresh/own" }]);

        Assert.Equal("db own web1", _world.Commands);
    }

    [Fact]
    public void A_job_waits_for_an_unchanged_dependency_that_is_down()
    {
        Deploy();
        _world.MakesOffers = false;
        _world.End("db", TaskState.Failed);

        var update = _world.Apply([Web("web2")]);
        Assert.Equal((null, "/shop/db"), _world.Outcome(update).Jobs.Select(job => (job.RunId, job.AwaitedService)).Single());

        _world.MakesOffers = true;
        _world.FailOver();
        Assert.Equal("db migrate web1", _world.Commands);
    }

    private static ServiceDefinition Web(string command) => App($"{{'id': 'web', 'cmd': '{command}', 'dependencies': ['migrate']}}");

    private void Deploy()
    {
        _world.Apply([Db, Web("web1")], [Migrate]);
        _world.End("migrate", TaskState.Finished);
    }
}
