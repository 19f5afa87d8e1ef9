using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Walls;

/// <summary>A member's names lie in its team's group.</summary>
[Collection(SharedWalledCluster.Name)]
public sealed class TeamNameTests
{
    private const string Project = """
        id: app
        apps:
          - {id: db, cpus: 0.1, mem: 32, cmd: 'exec busybox httpd -f -p $PORT0 -h .', files: [{path: who, template: TEAM}]}
          - {id: web, cpus: 0.1, mem: 32, cmd: exec sleep 100000, uses: [app/db], dependencies: [/app/db]}
        jobs:
          - {id: report, cpus: 0.1, mem: 32, cmd: echo TEAM}
        """;

    private readonly WalledCluster _cluster;

    public TeamNameTests(WalledCluster cluster)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "teams need root");
        _cluster = cluster;
    }

    private Operator Mesos => _cluster.Mesos;

    [Fact]
    public async Task Two_teams_run_the_same_file_and_each_name_means_the_own_work()
    {
        await Task.WhenAll(Use("ada", "shop"), Use("bob", "ads"));

        await Mesos.Run("service stop --group app", "ada");

        Assert.Single(await Mesos.Tasks("ads/app/db"));
        await Mesos.Refused("does not exist", "service status ads/app/db", "ada");
        await Mesos.Run("service stop --group app", "bob");
        Assert.DoesNotContain("/app/", await Mesos.Run("service list") + await Mesos.Run("job list"), StringComparison.Ordinal);

        async Task Use(string user, string team)
        {
            await Mesos.Run("service run -", user, Project.Replace("TEAM", team, StringComparison.Ordinal));
            Assert.Equal(team, await _cluster.Exec(user, "app/web", "busybox wget -qO- http://$APP_DB_HOST:$APP_DB_PORT/who"));
            await Mesos.Run("job start app/report", user);
            Assert.Equal(team, await Mesos.Run("job logs app/report", user));
            Assert.Contains(team, await Mesos.Run("logs app", user), StringComparison.Ordinal);
            Assert.Contains($"{team}/app/report", await Mesos.Run("describe app/report", user), StringComparison.Ordinal);
            await Mesos.Run("service scale app/web 2", user);
            Assert.Equal(2, (await Mesos.Tasks($"{team}/app/web", user)).Length);
        }
    }

    [Fact]
    public async Task A_project_with_its_teams_name_removes_no_other_work_and_an_operators_work_there_is_the_teams()
    {
        await _cluster.AddTeam("farm", "joe");
        await _cluster.Idle("admin", "farm/tool");
        const string Own = "{id: farm, apps: [{id: web, instances: 0, cmd: 'true'}]}";

        await Mesos.Run("service run -", "joe", Own);
        await Mesos.Refused("is the group of a whole team", "service run - --prune", "joe", Own);
        await Mesos.Refused("add --force", "service stop --group farm", "joe");

        Assert.Equal("team-farm", await _cluster.Exec("joe", "tool", "id -un"));
        Assert.Equal("team-farm", await Mesos.Run("execute --name=who --role=farm --command='id -un'"));
        await Mesos.Run("service stop --group farm --force", "joe");
        await Mesos.Run("service run --name=pay/api --command=true --instances=0");
        await Mesos.Refused("/pay/api of role '*' is in the way", "team add pay");
    }

    [Fact]
    public async Task Work_from_before_a_team_keeps_its_name_and_nobody_else_can_enter_a_teams_group()
    {
        await Mesos.Run("login", "max", await Mesos.Run("user add max --roles=mill --unix_users=bin"));
        await _cluster.Idle("max", "old");
        await Mesos.Refused("/shop is the group of another team", "service run --name=shop/api --command='sleep 1000'", "max");
        await Mesos.Refused("/shop is the group of another team", "job run --name=shop/api --command=true", "max");

        await Mesos.Run("team add mill");
        await _cluster.Idle("max", "old", "instances: 2");
        await _cluster.Idle("max", "new", "uses: [old]");

        var listed = (await Mesos.Json("service list", "max")).AsArray().Select(service => (string?)service!["id"]);
        Assert.Equal(["/mill/new", "/old"], listed);
        await Mesos.Run("service stop new", "max");
        await Mesos.Run("service stop old", "max");
    }
}
