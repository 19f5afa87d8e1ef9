using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Marathon;

/// <summary>A silo without agents, on which a login is optional and bob may not run tasks as the user www.</summary>
public sealed class MarathonSilo : IAsyncLifetime
{
    private const string Acls = """
        {"run_tasks": [{"principals": {"values": ["ada"]}, "users": {"values": ["www"]}},
                       {"principals": {"type": "NONE"}, "users": {"values": ["www"]}}],
         "view_tasks": [{"principals": {"values": ["ada"]}, "users": {"values": ["secret"]}},
                        {"principals": {"type": "NONE"}, "users": {"values": ["secret"]}}]}
        """;

    private readonly TemporaryFolder _folder = new();

    public TestCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Cluster = await TestCluster.Start(0, $"--credentials={GuardedCluster.Write(_folder.Path)}", $"--acls={Acls}");
        await new MarathonClient(Cluster.Master).Until("apps", list => list["apps"] is JsonArray);
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        _folder.Dispose();
    }
}

/// <summary>Without agents, a deployment runs for as long as its app wants a copy.</summary>
public sealed class MarathonApiTests(MarathonSilo silo) : IClassFixture<MarathonSilo>
{
    private readonly MarathonClient _api = new(silo.Cluster.Master);

    [Fact]
    public async Task An_app_is_created_changed_rolled_back_and_deleted()
    {
        const string Path = "apps//life/tasks/web", Body = "{'id':'life/tasks/web','cmd':'one','instances':0,'labels':{'of':'life'}}";
        var created = await _api.Expect(201, "POST apps", Body);
        await _api.Ends((string)created["deployments"]![0]!["id"]!);
        await _api.Expect(409, "POST apps", Body);
        await _api.Deploy($"PUT {Path}", "{'cmd':'two'}");
        var listed = Assert.Single((await _api.Get("apps/?embed=apps.tasks&label=of==life"))["apps"]!.AsArray())!;
        Assert.Equal("two", (string?)listed["cmd"]);
        Assert.Equal((int)created["portDefinitions"]![0]!["port"]!, (int)listed["portDefinitions"]![0]!["port"]!);

        await _api.Deploy($"PUT {Path}", listed.ToJsonString());
        Assert.Equal(2, (await _api.Get($"{Path}/versions"))["versions"]!.AsArray().Count);
        Assert.Equal("one", (string?)(await _api.Get($"{Path}/versions/{created["version"]}"))["cmd"]);
        await _api.Deploy($"PUT {Path}", $"{{'version':'{created["version"]}'}}");
        Assert.Equal("one", (string?)(await _api.Get(Path))["app"]!["cmd"]);
        await _api.Deploy("POST services/life/tasks/web/rollback");
        Assert.Equal("two", (string?)(await _api.Get("apps/%2Flife%2Ftasks%2Fweb"))["app"]!["cmd"]);

        await _api.Deploy($"PUT {Path}", "{'priority':-3}");
        await _api.Deploy($"POST services/life/tasks/web/rollback?version={created["version"]}");
        var latest = (await _api.Get($"{Path}/versions"))["versions"]![0];
        var restored = await _api.Get($"{Path}/versions/{latest}?allFields=true");
        Assert.Equal(("one", -3), ((string?)restored["cmd"], (int?)restored["priority"]));

        await _api.Deploy($"PUT {Path}?partialUpdate=false", listed.ToJsonString());
        latest = (await _api.Get($"{Path}/versions"))["versions"]![0];
        var replaced = await _api.Get($"{Path}/versions/{latest}?allFields=true");
        Assert.Equal(("two", -3), ((string?)replaced["cmd"], (int?)replaced["priority"]));

        await _api.Expect(200, $"DELETE {Path}");
        Assert.Equal("App '/life/tasks/web' does not exist", (string?)(await _api.Expect(404, $"GET {Path}"))["message"]);
    }

    [Theory]
    [InlineData("a", "PUT apps/old-a/x", "APP"), InlineData("b", "PUT apps/old-b/x?partialUpdate=false", "APP")]
    [InlineData("c", "POST services", "{'app':APP}"), InlineData("d", "PUT groups/old-d", "{'apps':[APP]}")]
    [InlineData("e", "POST services", "{'groups':[{'id':'old-e','apps':[APP]}]}")]
    public async Task An_old_answer_neither_reverts_nor_mixes_hidden_fields(string name, string route, string body)
    {
        var path = $"apps/old-{name}/x";
        var created = await _api.Expect(201, $"PUT {path}", "{'cmd':'cat f','instances':0,'files':[{'path':'f','content':'1'}]}");
        await _api.Ends((string)created["deploymentId"]!);
        var first = (await _api.Get(path))["app"]!;
        await _api.Deploy($"PUT {path}", "{'cmd':'cat g','files':[{'path':'g','content':'2'}],'priority':-3}");

        var refusal = await _api.Expect(409, route, body.Replace("APP", first.ToJsonString(), StringComparison.Ordinal));

        Assert.Contains("leaves out files, in which", refusal.ToJsonString(), StringComparison.Ordinal);
        await _api.Deploy($"PUT {path}", (await _api.Get($"{path}/versions/{first["version"]}?allFields=true")).ToJsonString());
        var app = await _api.Get($"services/old-{name}/x");
        Assert.Equal(("cat f", "f"), ((string?)app["cmd"], (string?)app["files"]![0]!["path"]));
        await _api.Expect(200, $"DELETE groups/old-{name}");
    }

    [Theory]
    [InlineData("a", "PUT apps/gone-a/x", "APP"), InlineData("b", "POST apps", "APP"), InlineData("c", "POST services", "{'app':APP}")]
    [InlineData("d", "PUT groups/gone-d", "{'apps':[APP]}")]
    public async Task An_answer_does_not_bring_back_a_deleted_app_without_its_hidden_fields(string name, string route, string body)
    {
        var path = $"apps/gone-{name}/x";
        await _api.Expect(201, $"PUT {path}", "{'cmd':'cat f','instances':0,'files':[{'path':'f','content':'1'}],'priority':-3}");
        var answer = (await _api.Get(path))["app"]!;
        await _api.Expect(200, $"DELETE {path}");

        var refusal = await _api.Expect(422, route, body.Replace("APP", answer.ToJsonString(), StringComparison.Ordinal));

        Assert.Contains("leaves out files, priority", refusal.ToJsonString(), StringComparison.Ordinal);
        await _api.Expect(404, $"GET {path}");
        answer["files"] = null;
        answer["priority"] = -3;
        await _api.Expect(201, $"PUT {path}?force=true", answer.ToJsonString());
        Assert.Empty((await _api.Get($"services/gone-{name}/x"))["labels"]!.AsObject());
        await _api.Expect(200, $"DELETE groups/gone-{name}?force=true");
    }

    [Theory]
    [InlineData("a", "PUT apps/raced-a/x", "APP"), InlineData("b", "PUT groups/raced-b", "{'apps':[APP]}")]
    public async Task An_old_answer_does_not_delete_fields_that_were_added_since(string name, string route, string body)
    {
        var path = $"apps/raced-{name}/x";
        await _api.Ends((string)(await _api.Expect(201, $"PUT {path}", "{'cmd':'cat f','instances':0}"))["deploymentId"]!);
        var answer = (await _api.Get(path))["app"]!.ToJsonString();
        await _api.Deploy($"PUT {path}", "{'files':[{'path':'f','content':'1'}]}");

        await _api.Expect(200, route, body.Replace("APP", answer, StringComparison.Ordinal));

        Assert.Single((await _api.Get($"services/raced-{name}/x"))["files"]!.AsArray());
        Assert.Single((await _api.Get($"apps?id=raced-{name}&label=MESOS_HIDDEN_FIELDS"))["apps"]!.AsArray());
        await _api.Expect(200, $"DELETE groups/raced-{name}");
    }

    [Fact]
    public async Task An_answer_does_not_get_another_apps_hidden_fields()
    {
        await _api.Deploy("PUT apps", """
            [{'id':'twins/a','cmd':'cat f','instances':0,'files':[{'path':'f','content':'1'}],'priority':-3},
             {'id':'twins/b','cmd':'cat f','instances':0,'files':[{'path':'f','content':'2'}]}]
            """);
        var answer = (await _api.Get("apps/twins/a"))["app"]!;
        answer["id"] = "/twins/b";

        var refusal = await _api.Expect(409, "PUT apps/twins/b", answer.ToJsonString());

        Assert.Contains("leaves out files, priority", refusal.ToJsonString(), StringComparison.Ordinal);
        await _api.Expect(200, "DELETE groups/twins");
    }

    [Fact]
    public async Task An_answer_that_comes_back_after_a_deletion_keeps_its_random_port_random()
    {
        await _api.Expect(201, "PUT apps/random-port", "{'cmd':'x','instances':0,'requirePorts':true,'ports':[0,8123]}");
        var saved = (await _api.Get("apps/random-port"))["app"]!;
        await _api.Expect(200, "DELETE apps/random-port?force=true");
        await _api.Until("deployments", all => !all.ToJsonString().Contains("/random-port", StringComparison.Ordinal));

        var again = await _api.Expect(201, "POST apps?force=true", saved.ToJsonString());

        var labels = again["portDefinitions"]!.AsArray().Select(port => (string?)port!["labels"]!["MESOS_RANDOM_HOST_PORT"]);
        Assert.Equal([$"{saved["portDefinitions"]![0]!["port"]}", null], labels);
        await _api.Expect(200, "DELETE apps/random-port?force=true");
    }

    [Fact]
    public async Task A_deployment_locks_its_app_until_it_is_forced_or_undone()
    {
        var first = await _api.Begin("PUT apps/locked", "{'cmd':'one'}", 201);
        await _api.Until("queue", queue => queue["queue"]!.AsArray().Any(one => (string?)one!["app"]!["id"] == "/locked"));
        Assert.Contains(first, Ids(await _api.Get("deployments")));
        Assert.Equal([first], Ids((await _api.Expect(409, "PUT apps/locked", "{'instances':2}"))["deployments"]!));

        var second = await _api.Begin("PUT apps/locked?force=True", "{'instances':2}");
        await _api.Ends(first, "cancelled");
        var undoing = await _api.Begin($"DELETE deployments/{second}");
        await _api.Expect(202, $"DELETE deployments/{undoing}?force=true");
        Assert.Equal(1, (int)(await _api.Get("apps/locked"))["app"]!["instances"]!);
    }

    [Fact]
    public async Task Each_refusal_has_a_code_and_a_check_changes_nothing()
    {
        await _api.Begin("PUT apps/coded", "{'cmd':'one'}", 201);

        Assert.Equal("locked", await _api.RefusalOf("PUT apps/coded", "{'cmd':'two'}"));
        Assert.Equal("locked", await _api.RefusalOf("POST apps/coded/restart?checkOnly=true"));
        Assert.Null(await _api.RefusalOf("DELETE apps/coded?checkOnly=true"));
        Assert.Equal("exists", await _api.RefusalOf("POST apps", "{'id':'coded','cmd':'one'}"));
        Assert.Equal("invalid", await _api.RefusalOf("PUT apps/coded", "{'cpus':0}"));
        Assert.Equal("forbidden", await _api.RefusalOf("PUT apps/coded", "{'user':'www'}"));
        Assert.Equal("not-found", await _api.RefusalOf("GET apps/uncoded"));
        Assert.Equal("no-route", await _api.RefusalOf("GET codes"));
        Assert.Equal("invalid", await _api.RefusalOf("GET ../master/task_state"));
        Assert.Single((await _api.Get("apps/coded/versions"))["versions"]!.AsArray());
    }

    [Fact]
    public async Task A_file_whose_job_is_refused_stores_no_service()
    {
        await _api.Expect(201, "PUT jobs/whole/lines", "{'cmd':'work','lines':1}");
        await _api.Expect(204, "POST jobs/whole/lines/runs/lines", "{'lines':[{'number':1,'text':'true'}]}");

        await _api.Expect(422, "POST services", "{'id':'whole','apps':[{'id':'web','cmd':'serve'}],'jobs':[{'id':'lines','cmd':'work'}]}");

        await _api.Expect(404, "GET services/whole/web");
    }

    [Fact]
    public async Task A_plan_lists_the_differences_and_changes_nothing()
    {
        await _api.Begin("POST services", "{'id':'plan','cmd':'one'}");
        var plan = await _api.Expect(200, "POST services?dryRun=true", "{'id':'plan','cmd':'two'}");
        Assert.Equal(
            """{"changes":[{"id":"/plan","action":"replace","fields":[{"path":"/cmd","from":"one","to":"two"}]}]}""", plan.ToJsonString());
        var service = await _api.Get("services/plan");
        Assert.Equal(("one", "running"), ((string?)service["cmd"], (string?)service["lastDeployment"]!["state"]));
    }

    [Fact]
    public async Task A_group_is_deployed_in_the_order_of_its_dependencies()
    {
        const string Group = "{'id':'shop','apps':[{'id':'a','cmd':'x','dependencies':['db']},{'id':'db','cmd':'x'}]}";
        var deployment = await _api.Get($"deployments/{await _api.Begin("POST groups", Group, 201)}");
        Assert.Equal(["/shop/db", "/shop/a"], deployment["steps"]!.AsArray().Select(step => (string?)step!["actions"]![0]!["app"]));
        await _api.Expect(409, "POST groups", Group);
        await _api.Begin("PUT groups/shop?force=true", "{'apps':[{'id':'db','cmd':'x'}]}");
        Assert.Equal(["/shop/db"], Ids((await _api.Get("groups/shop"))["apps"]!));
        await _api.Begin("DELETE groups/shop?force=true");
        await _api.Expect(404, "GET groups/shop");
    }

    [Fact]
    public async Task Concurrent_partial_updates_all_take_effect()
    {
        string[] fields = ["cpus", "mem", "disk", "instances"];
        await _api.Begin("PUT apps/race", "{'cmd':'x'}", 201);
        await Task.WhenAll(fields.Select(field => _api.Begin("PATCH apps/race?force=true", $"{{'{field}':7}}")));
        var app = await _api.Get("services/race");
        Assert.All(fields, field => Assert.Equal(7, (int)app[field]!));
    }

    [Theory]
    [InlineData(422, "PUT apps", "[{'id':'bad','cmd':'x'},{'id':'worse'}]", "/(1)/cmd")]
    [InlineData(422, "PUT apps/bad", "{'id':'other','cmd':'x'}", "/id")]
    [InlineData(422, "PUT apps/bad", "{'cmd':'x','role':'a b'}", "/role")]
    [InlineData(422, "PUT apps/bad", "{'cmd':'x','dependencies':['bad']}", "/dependencies")]
    [InlineData(422, "POST pods", "{'id':'bad'}", "/containers")]
    [InlineData(400, "PUT apps/bad", "{'cmd'", "Invalid JSON")]
    [InlineData(400, "PUT apps/bad?dryRun=true", "{'cmd':'x'}", "dryRun")]
    [InlineData(400, "GET apps?label=a=b", null, "label")]
    [InlineData(404, "PATCH apps/bad", "{'cmd':'x'}", "does not exist")]
    [InlineData(405, "PUT APPS/bad", "{'cmd':'x'}", "no route")]
    [InlineData(405, "DELETE leader", null, "no route")]
    public async Task A_bad_request_says_why_and_changes_nothing(int status, string request, string? body, string reason)
    {
        Assert.Contains(reason, (await _api.Expect(status, request, body)).ToJsonString(), StringComparison.Ordinal);
        await _api.Expect(404, "GET apps/bad");
    }

    [Fact]
    public async Task A_page_of_another_origin_changes_nothing()
    {
        const string Body = "{'id':'page','cmd':'x'}";
        await _api.With("Origin", "http://other.example").Expect(403, "POST apps", Body);
        await _api.With("Origin", "null").Expect(403, "POST apps", Body);
        await _api.With("Sec-Fetch-Site", "same-site").Expect(403, "POST services", Body);
        await _api.With("Origin", "http://other.example").With("Host", "other.example").Expect(403, "POST apps", Body);
        await _api.With("Origin", $"http://{silo.Cluster.Master}").Expect(201, "POST apps", Body);
    }

    [Fact]
    public async Task A_change_needs_the_right_to_launch_both_the_old_and_the_new_definition()
    {
        var (ada, bob) = (_api.As(GuardedCluster.Ada), _api.As(GuardedCluster.Bob));
        await bob.Expect(403, "PUT apps/acl/web", "{'cmd':'x','user':'www'}");
        var created = await ada.Expect(201, "PUT apps/acl/web", "{'cmd':'x','user':'www'}");
        await bob.Expect(403, "PUT apps/acl/web?force=true", "{'user':'nobody'}");
        await bob.Expect(403, "PUT groups/acl?force=true", "{'dependencies':['/other']}");
        string[] requests =
        [
            "DELETE apps/acl/web", "POST apps/acl/web/restart", "DELETE groups/acl", "DELETE queue/acl/web/delay",
            $"DELETE deployments/{created["deploymentId"]}", $"POST deployments/{created["deploymentId"]}/promote",
        ];
        foreach (var request in requests) await bob.Expect(403, request + "?force=true");

        var handover = await ada.Begin("PUT apps/acl/web?force=true", "{'user':'nobody'}");
        await bob.Expect(403, $"DELETE deployments/{handover}");
        await bob.Expect(403, "PUT apps/acl/web?force=true", $"{{'version':'{created["version"]}'}}");
    }

    [Fact]
    public async Task View_rules_hide_an_app_from_every_route_and_event()
    {
        var events = await _api.Events();
        var deployment = await _api.As(GuardedCluster.Ada).Begin("PUT apps/hidden/web", "{'cmd':'x','user':'secret'}", 201);
        await _api.Begin("PUT apps/shown", "{'cmd':'x'}", 201);
        var seen = await events.TakeWhile(e => (string?)e["appDefinition"]?["id"] != "/shown").ToListAsync();
        foreach (var list in "apps services groups deployments queue".Split(' ')) seen.Add(await _api.Get(list));
        Assert.All(seen, document => Assert.DoesNotContain("/hidden", document.ToJsonString(), StringComparison.Ordinal));
        await _api.Expect(404, "GET apps/hidden/web/versions");
        await _api.Expect(404, $"GET deployments/{deployment}");
    }

    [Fact]
    public async Task The_routes_of_jobs_have_the_same_access_rules()
    {
        const string Body = "{'id':'nightly','cmd':'x','user':'www','cron':'@daily','enabled':false}";
        var (ada, bob) = (_api.As(GuardedCluster.Ada), _api.As(GuardedCluster.Bob));
        await bob.Expect(403, "POST jobs", Body);
        await ada.With("Origin", "http://other.example").Expect(403, "POST jobs", Body);
        await ada.Expect(201, "POST jobs", Body);
        await ada.Expect(409, "POST jobs", Body);
        await ada.Expect(400, "POST jobs/nightly/runs", "{'args':['x']}");
        await ada.Expect(201, "POST jobs/nightly/runs");
        await bob.Expect(403, "PUT jobs/nightly", "{'cmd':'x'}");
        string[] requests = ["DELETE jobs/nightly", "POST jobs/nightly/resume", "POST jobs/nightly/runs", "DELETE jobs/nightly/runs/1"];
        foreach (var request in requests) await bob.Expect(403, request);
        Assert.Equal("stopped", (string?)(await ada.Expect(200, "DELETE jobs/nightly/runs/1"))["state"]);

        await ada.Expect(201, "PUT jobs/unseen", "{'cmd':'x','user':'secret'}");
        await bob.Expect(404, "GET jobs/unseen/runs");
        Assert.Equal(["nightly"], Ids((await bob.Get("jobs"))["jobs"]!).Intersect(["nightly", "unseen"]));
    }

    private static IEnumerable<string> Ids(JsonNode list) => list.AsArray().Select(one => (string)one!["id"]!);
}
