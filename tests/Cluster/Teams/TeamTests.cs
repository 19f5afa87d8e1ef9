using System.Text.Json.Nodes;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Teams;

public sealed class TeamFixture : IAsyncLifetime
{
    public TeamCluster Teams { get; } = new();

    public async ValueTask InitializeAsync() => await Teams.Start();

    public ValueTask DisposeAsync() => Teams.DisposeAsync();
}

/// <summary>Two teams work side by side under the ACLs of <c>examples/teams/acls.json</c> (invariant 12).</summary>
public sealed class TeamTests(TeamFixture fixture) : IClassFixture<TeamFixture>, IAsyncLifetime
{
    private const string Volume = "'container':{'volumes':[{'containerPath':'data','persistent':{'size':8}}]}";

    private readonly TeamCluster _teams = fixture.Teams;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        await _teams.Use(TeamCluster.DocumentedAcls);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task A_team_lists_reads_enters_and_kills_its_own_work_and_not_the_others()
    {
        await _teams.Api("ads").Deploy("PUT apps/banner", TeamCluster.Work("ads"), 201);
        await Says("shop", 0, "", "service run", "--name=shop/web", $"--user={TeamCluster.ShopUser}", "--role=shop",
            "--command=echo hello; exec sleep 1000");
        await _teams.RestartAgent();

        Assert.DoesNotContain("banner", await Says("shop", 0, "shop_web", "tasks"), StringComparison.Ordinal);
        await Says("shop", 0, "shop/web", "describe", "shop/web");
        await Says("shop", 0, "1 of 1 healthy", "describe", "web");
        await Says("shop", 0, "hello", "logs", "shop/web");
        await Eventually.Holds("the masters authorize an exec", async () =>
            await _teams.Mesos("shop", "exec", "web", "--", "sh", "-c", $"[ $(id -un) = {TeamCluster.ShopUser} ]") is (0, _));
        await Says("shop", 0, TeamCluster.ShopUser, "ps");
        string[] owner = [$"--user={TeamCluster.ShopUser}", "--role=shop"];
        await Says("shop", 0, $"({TeamCluster.ShopUser})", "execute", [.. owner, "--name=once", "--command=id"]);
        await Says("shop", 1, "--role", "execute", "--name=once", "--command=id");
        await Says("shop", 1, "use --user", "execute", "--role=shop", "--name=once", "--command=id");
        using var folder = new TemporaryFolder();
        await Says("shop", 0, "", "batch", [.. owner, $"--out={folder.Path}", folder.File("lines", "id")]);
        await Says("ads", 1, "there is no task", "logs", "shop/web");
        await Says("viewer", 1, "register_frameworks", "kill", "shop/web");
        await Says("shop", 0, "TASK_KILLED", "kill", "shop/web");

        await _teams.Api("shop").Deploy("POST services", $"{{'apps':[{TeamCluster.Work("shop", "'id':'ban','instances':0")}]}}");
        await Says("ops", 1, "'ban' has no task", "kill", "ban");
    }

    [Fact]
    public async Task A_team_that_reuses_a_name_does_not_see_its_former_deployments()
    {
        var (shop, ads) = (_teams.Api("shop"), _teams.Api("ads"));
        var former = await shop.Begin("PUT apps/reused", TeamCluster.Work("shop", "'instances':0"), 201);
        await shop.Ends(former);
        await shop.Deploy("DELETE apps/reused");

        var own = await ads.Begin("PUT apps/reused", TeamCluster.Work("ads", "'instances':0"), 201);

        var listed = (await ads.Get("deployments?ended=all")).ToJsonString();
        Assert.Contains(own, listed, StringComparison.Ordinal);
        Assert.DoesNotContain(former, listed, StringComparison.Ordinal);
        await ads.Expect(404, $"GET deployments/{former}");
        await ads.Ends(own);
        await ads.Deploy("DELETE apps/reused");
    }

    [Fact]
    public async Task Teams_in_one_role_get_neither_each_others_tasks_nor_volumes()
    {
        await _teams.Use(JsonNode.Parse($$"""
            {"run_tasks": [{"principals": {"values": ["shop"]}, "users": {"values": ["{{TeamCluster.ShopUser}}"]} },
              {"principals": {"values": ["ads"]}, "users": {"values": ["{{TeamCluster.AdsUser}}"]} },
              {"principals": {"values": ["shop", "ads"]}, "users": {"type": "NONE"} }]}
            """)!.AsObject());
        var (shop, fields) = (_teams.Api("shop"), $"'role':'services',{Volume},'rollout':{{'minHealthySeconds':900}}");
        var creation = await shop.Begin("PUT apps/store", TeamCluster.Work("shop", fields), 201);
        var task = (await shop.Until("apps/store", app => (int)app["app"]!["tasksRunning"]! == 1))["app"]!["tasks"]![0]!;
        var volume = (string)task["localVolumes"]![0]!["persistenceId"]!;
        await Says("ads", 1, "run_tasks", "kill", "store");
        await AnAgentsOwnLoginGetsNoShell();

        // Undoing a creation leaves the volume without a service.
        await shop.Deploy($"DELETE deployments/{creation}");
        await _teams.Api("ads").Expect(403, "PUT apps/store", TeamCluster.Work("ads", fields));
        await using (var framework = await TestFramework.Subscribe(
            _teams.Cluster.Master, new FrameworkInfo { Name = "look", Role = "services", User = TeamCluster.AdsUser },
            new SchedulerOptions { Credential = TeamCluster.Login("ads"), TeardownOnDispose = true }))
        {
            await framework.Until("an offer", () => framework.Events.OfType<SchedulerEvent.OffersMade>().Any());
            var offers = framework.Events.OfType<SchedulerEvent.OffersMade>().SelectMany(made => made.Offers);
            Assert.All(offers, offer => Assert.Empty(offer.Resources.Reserved.List));
        }

        await shop.Deploy("PUT apps/store", TeamCluster.Work("shop", $"'role':'services',{Volume}"), 201);
        Assert.Contains(volume, (await shop.Get("apps/store")).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_huge_field_is_refused_or_accepted_and_the_other_teams_service_still_starts()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("MESOS_TEST_SEED"), out var given) ? given : 1;
        var statuses = new List<int>();
        foreach (var (route, field, body) in HugeDefinitions.All(new Random(seed)))
        {
            var (status, text) = await _teams.Send("ads", "PUT", $"/v2/{route}", body);
            Assert.True(status is 200 or 201 or 403 or 413 or 422,
                $"seed {seed}, {route} {field}: {status} {string.Concat(text.Take(300))}");
            statuses.Add(status);
        }

        Assert.True(statuses.Count(status => status < 300) > 10 && statuses.Count(status => status == 422) > 100);
        var slow = "'constraints':[['node','LIKE','((((((.{1,3}){1,3}){1,3}){1,3}){1,3}){1,3})x']]";
        await _teams.Api("ads").Expect(422, "PUT apps/slow", TeamCluster.Work("ads", slow));
        await _teams.Api("ads").Expect(422, "PUT jobs/slow", TeamCluster.Work("ads", slow));
        await _teams.Api("shop").Deploy("PUT apps/after-huge", TeamCluster.Work("shop"), 201);
        await _teams.Api("ads").Deploy("DELETE groups/huge?force=true");
        Assert.DoesNotContain("OutOfMemory", _teams.Cluster.Silo.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_that_another_team_puts_into_a_group_does_not_block_the_groups_removal()
    {
        await _teams.Api("shop").Deploy("PUT apps/mixed/web", TeamCluster.Work("shop", "'instances':0"), 201);
        await _teams.Api("ads").Deploy("PUT apps/mixed/guest", TeamCluster.Work("ads", "'instances':0"), 201);

        await Says("viewer", 1, "Not authorized", "service stop", "mixed", "--group");
        await Says("shop", 0, "other teams stay", "service stop", "mixed", "--group");

        await _teams.Api("ops").Expect(404, "GET apps/mixed/web");
        await _teams.Api("ops").Expect(200, "GET apps/mixed/guest");
    }

    [Fact]
    public async Task A_prune_neither_names_nor_removes_the_work_of_another_team()
    {
        const string Empty = "{'id':'pruned','apps':[]}";
        await _teams.Api("shop").Deploy("PUT apps/pruned/web", TeamCluster.Work("shop", "'instances':0"), 201);
        await _teams.Api("ads").Deploy("PUT apps/pruned/guest", TeamCluster.Work("ads", "'instances':0"), 201);
        await _teams.Api("ads").Expect(201, "PUT jobs/pruned/guest-job", TeamCluster.Work("ads"));
        var file = $"{{'id':'pruned','apps':[{TeamCluster.Work("shop", "'id':'new','instances':0")}]}}";

        await _teams.Api("viewer").Expect(403, "POST services?prune=true", Empty);
        var plan = await _teams.Api("shop").Expect(200, "POST services?dryRun=true", file);
        Assert.StartsWith("/pruned/web is not", (string?)Assert.Single(plan["warnings"]!.AsArray()), StringComparison.Ordinal);
        await _teams.Api("shop").Deploy("POST services?prune=true", file);

        await _teams.Api("ops").Expect(404, "GET apps/pruned/web");
        await _teams.Api("ops").Expect(200, "GET apps/pruned/guest");
        await _teams.Api("ops").Expect(200, "GET jobs/pruned/guest-job");
    }

    [Fact]
    public async Task A_groups_jobs_outlast_a_refused_removal_and_need_no_service_to_be_removed()
    {
        var shop = _teams.Api("shop");
        await shop.Deploy("PUT apps/held/db", TeamCluster.Work("shop", "'instances':0"), 201);
        await shop.Deploy("PUT apps/outsider", TeamCluster.Work("shop", "'instances':0,'uses':['held/db']"), 201);
        await shop.Expect(201, "PUT jobs/held/report", TeamCluster.Work("shop", "'uses':['held/db']"));
        await shop.Expect(201, "PUT jobs/alone/report", TeamCluster.Work("shop"));

        await Says("shop", 1, "is used by service", "service stop", "held", "--group");
        await shop.Expect(200, "GET jobs/held/report");

        await shop.Deploy("DELETE apps/outsider");
        await Says("shop", 0, "held/report: removed", "service stop", "held", "--group");
        await Says("shop", 0, "alone/report: removed", "service stop", "alone", "--group");
    }

    [Fact]
    public async Task Another_team_cannot_take_a_name_that_the_copies_of_an_older_version_still_use()
    {
        var shop = _teams.Api("shop");
        await shop.Deploy("PUT apps/olddb", TeamCluster.Work("shop", "'instances':0"), 201);
        await shop.Deploy("PUT apps/oldweb", TeamCluster.Work("shop", "'uses':['olddb']"), 201);
        await shop.Begin("PUT apps/oldweb", TeamCluster.Work("shop", "'uses':[],'disk':1e9"));
        await shop.Deploy("DELETE apps/olddb");

        var refusal = await _teams.Api("ads").Expect(422, "PUT apps/olddb", TeamCluster.Work("ads"));

        Assert.Contains("still uses the name", refusal.ToString(), StringComparison.Ordinal);
        await shop.Deploy("DELETE apps/oldweb?force=true");
    }

    [Fact]
    public async Task A_secret_is_not_sent_over_plain_HTTP_to_an_https_address() =>
        await Says("shop", 2, "give --tls_ca", "tasks", $"--master=https://{_teams.Cluster.Master}");

    [Fact]
    public async Task A_team_that_has_used_its_share_of_roles_stops_nobody_and_gets_it_back_by_deleting()
    {
        var ads = _teams.Api("ads");
        await ads.Begin("PUT groups/many", Apps(0, 90));
        Assert.Contains("role names", (await ads.Expect(409, "PUT groups/more", Apps(90, 30))).ToString(), StringComparison.Ordinal);

        await _teams.Api("shop").Deploy("PUT apps/new-role", TeamCluster.Work("shop", "'role':'shop/new'"), 201);

        await ads.Deploy("DELETE groups/many?force=true");
        await ads.Expect(200, "PUT groups/more?dryRun=true", Apps(90, 30));
        await Eventually.Holds("the framework gives the roles up", async () =>
            !(await _teams.Send("ops", "GET", "/master/frameworks")).Text.Contains("xxxx89", StringComparison.Ordinal));

        static string Apps(int first, int count) => $"{{'apps':[{string.Join(',', Enumerable.Range(first, count).Select(App))}]}}";
        static string App(int n) => TeamCluster.Work("ads", $"'id':'a{n}','disk':1e6,'role':'ads/{new string('x', 220)}{n}'");
    }

    [Fact]
    public async Task With_only_credentials_the_ACLs_of_the_first_release_guard_the_operator_calls()
    {
        using var folder = new TemporaryFolder();
        var credentials = folder.File("credentials", "ops secret-of-ops\nviewer secret-of-viewer\n");
        await using var cluster = await TestCluster.Start(
            0, $"--credentials={credentials}", $"--acls={Repository.Root}/tests/Cluster/Teams/released-acls/0.1.0-1.json");
        const string Call = """{"type": "UPDATE_WEIGHTS", "update_weights": {"weight_infos": [{"role": "a", "weight": 2}]}}""";

        await cluster.Silo.Says("apply only to requests that need a login");
        Assert.Equal(403, (await _teams.Send("viewer", "POST", $"http://{cluster.Master}/api/v1", Call)).Status);
        Assert.Equal(200, (await _teams.Send("ops", "POST", $"http://{cluster.Master}/api/v1", Call)).Status);
    }

    [Fact]
    public async Task A_readers_event_stream_does_not_hold_up_a_silos_stop()
    {
        await using var cluster = await TestCluster.Start(0);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{cluster.Master}/api/v1");
        request.Content = new StringContent("""{"type": "SUBSCRIBE"}""", null, "application/json");
        using var stream = await MarathonClient.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        cluster.Silo.Signal("TERM");

        // Reading a stream that the silo aborts would throw.
        Assert.Contains("SUBSCRIBED", await stream.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(0, await cluster.Silo.Exit());
    }

    private async Task AnAgentsOwnLoginGetsNoShell()
    {
        var agent = (await _teams.AgentUrl).TrimEnd('/');
        var executors = JsonNode.Parse((await _teams.Send("local", "GET", $"{agent}/state")).Text)!["frameworks"]![0]!["executors"]!;
        var (status, text) = await _teams.Send("local", "POST", $"{agent}/api/v1", $$"""
            {"type": "LAUNCH_NESTED_CONTAINER_SESSION", "launch_nested_container_session":
              {"container_id": {"value": "s", "parent": {"value": "{{executors.AsArray()[^1]!["container"]}}"} },
               "command": {"value": "id"} } }
            """);
        Assert.True(status == 403 && text.Contains("--credentials", StringComparison.Ordinal), text);
    }

    private async Task<string> Says(string principal, int code, string text, string command, params string[] words)
    {
        var (exit, output) = await _teams.Mesos(principal, command, words);
        Assert.True(exit == code && output.Contains(text, StringComparison.Ordinal), $"{command} by {principal} gave {exit}: {output}");
        return output;
    }
}
