using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Teams;

public sealed class HiddenNamesFixture : IAsyncLifetime
{
    public TeamCluster Teams { get; } = new() { MoreAgentFlags = ["--resources=cpus:4;mem:4096;disk:1024;cpus(shop):1"] };

    public async ValueTask InitializeAsync() => await Teams.Start();

    public ValueTask DisposeAsync() => Teams.DisposeAsync();
}

/// <summary>The team ads learns nothing of the team shop from metrics, flags or refusals (invariant 12).</summary>
public sealed class HiddenNamesTests(HiddenNamesFixture fixture) : IClassFixture<HiddenNamesFixture>
{
    /// <summary>The role and principal, the Unix user, and a part of each hidden service's name.</summary>
    private const string ShopsNames = $@"\b(shop|{TeamCluster.ShopUser})\b|classified";

    private const string Stopped = "'instances':0";

    private readonly TeamCluster _teams = fixture.Teams;

    [Fact]
    public async Task An_agent_shows_a_member_its_own_numbers_but_no_other_teams_traffic_or_roles()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        var port = await PublishWithTraffic();
        Assert.Contains("service=\"classified-web\"", await AskAgent("viewer", "/metrics"), StringComparison.Ordinal);
        Assert.Contains("cpus(shop)", await AskAgent("viewer", "/flags"), StringComparison.Ordinal);

        var metrics = await AskAgent("ads", "/metrics");

        Assert.DoesNotMatch($"router_|{ShopsNames}", metrics);
        Assert.Matches("(?m)^# TYPE slave_tasks_running gauge\n(#.*\n)*slave_tasks_running.* 1", metrics);
        string[] paths =
        [
            "/metrics/snapshot", "/stats.json", "/flags", "/state", "/state.json", "/containers", "/monitor/statistics", "/files/debug",
            "/containerizer/debug",
        ];
        foreach (var path in paths) Assert.DoesNotMatch(ShopsNames, await AskAgent("ads", path));
        foreach (var call in (string[])["GET_METRICS", "GET_FLAGS", "GET_AGENT", "GET_STATE", "GET_CONTAINERS"])
        {
            Assert.DoesNotMatch(ShopsNames, await AskAgent("ads", "/api/v1", Call(call)));
        }

        await _teams.Api("ops").Expect(200, "PUT grants", $"{{'role':'ads','ports':['{port}'],'hosts':[],'sharedPorts':[]}}");
        await IsRefused(422, "PUT apps/rival", TeamCluster.Work("ads", $"'publish':[{{'port':{port}}}]"), "another team's service");
        await RunningWorkIsRefusedWithoutItsOwner();
    }

    [Fact]
    public async Task The_silos_metrics_and_a_refused_shutdown_name_no_other_teams_framework()
    {
        await using var framework = await TestFramework.Subscribe(
            _teams.Cluster.Master, new FrameworkInfo { Name = "classified", Role = "shop", User = TeamCluster.ShopUser },
            new SchedulerOptions { Credential = TeamCluster.Login("shop"), TeardownOnDispose = true });
        await Eventually.Holds("a reader sees the framework's metrics", async () =>
            (await _teams.Send("viewer", "POST", "/api/v1", Call("GET_METRICS"))).Text.Contains("classified", StringComparison.Ordinal));

        var (_, metrics) = await _teams.Send("ads", "POST", "/api/v1", Call("GET_METRICS"));

        Assert.DoesNotMatch(ShopsNames, metrics);
        Assert.Contains("master/cpus_total", metrics, StringComparison.Ordinal);

        var frameworks = (await _teams.Cluster.Get("/master/frameworks"))["frameworks"]!.AsArray();
        var id = (string)frameworks.Single(one => (string?)one!["name"] == "classified")!["id"]!;
        var teardown = $$"""{"type": "TEARDOWN", "teardown": {"framework_id": {"value": "{{id}}"} } }""";
        AssertNamesNobody(await _teams.Send("ads", "POST", "/api/v1", teardown), "shutdown_frameworks");
    }

    [Fact]
    public async Task A_name_that_is_another_teams_group_is_refused_without_its_services()
    {
        await _teams.Api("shop").Deploy("PUT apps/folder/classified", TeamCluster.Work("shop", Stopped), 201);

        await IsRefused(422, "PUT apps/folder", TeamCluster.Work("ads", Stopped), "conflicts with another team's service");

        var own = await _teams.Api("shop").Expect(422, "PUT apps/folder", TeamCluster.Work("shop", Stopped));
        Assert.Contains("conflicts with /folder/classified", own.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cycle_through_another_teams_group_names_only_the_members_services()
    {
        await _teams.Api("ads").Deploy("PUT apps/feed", TeamCluster.Work("ads", Stopped), 201);
        await _teams.Api("shop").Deploy("PUT apps/ring/classified", TeamCluster.Work("shop", $"{Stopped},'dependencies':['/feed']"), 201);
        var closing = TeamCluster.Work("ads", "'id':'feed','instances':1,'dependencies':['/ring']");

        await IsRefused(422, "POST services?dryRun=true", closing, "/feed -> another team's service -> /feed");
    }

    [Fact]
    public async Task A_change_of_another_teams_service_is_refused_without_its_user_or_role()
    {
        var shop = _teams.Api("shop");
        await shop.Deploy("PUT apps/taken", TeamCluster.Work("shop", Stopped), 201);
        await shop.Begin("PUT apps/taken", TeamCluster.Work("shop", "'instances':1,'disk':1e6"));
        await shop.Expect(201, "PUT jobs/taken", TeamCluster.Work("shop"));
        var apps = $"[{TeamCluster.Work("ads", "'id':'taken'")},{TeamCluster.Work("ads", "'id':'free'")}]";

        await IsRefused(403, "PUT apps", apps, "another owner");
        await IsRefused(403, "POST services?dryRun=true", $"{{'apps':{apps}}}", "another owner");
        await IsRefused(403, "POST services/taken/rollback", null, "another owner");
        await IsRefused(403, "PUT jobs/taken", TeamCluster.Work("ads"), "another owner");
        await IsRefused(422, "PUT apps/user", TeamCluster.Work("ads", "'uses':['taken']"), "there is no such service");

        // A refusal still names what the request itself got wrong.
        var own = await _teams.Api("ads").Expect(403, "PUT apps/free", TeamCluster.Work("ads", "'role':'shop'"));
        Assert.Contains("role 'shop'", (string?)own["message"], StringComparison.Ordinal);
    }

    private static string Call(string type) => $$"""{"type": "{{type}}", "get_metrics": {} }""";

    private static void AssertNamesNobody((int Status, string Text) answer, string action)
    {
        Assert.True(answer.Status == 403 && answer.Text.Contains(action, StringComparison.Ordinal), $"{answer}");
        Assert.DoesNotMatch(ShopsNames, answer.Text);
    }

    private async Task<int> PublishWithTraffic()
    {
        var port = FreePorts.Next();
        await _teams.Api("ops").Deploy("PUT apps/classified-web", TeamCluster.Work("shop", $"'publish':[{{'port':{port}}}]"), 201);
        await Eventually.Holds("the router has counted a connection", async () =>
        {
            // The copy does not listen, and the router counts the connection all the same.
            await Record.ExceptionAsync(() => MarathonClient.Http.GetAsync($"http://127.0.0.1:{port}"));
            return (await AskAgent("viewer", "/metrics")).Contains("router_requests", StringComparison.Ordinal);
        });
        return port;
    }

    /// <summary>A member that has learned a task's IDs still learns nothing of its owner.</summary>
    private async Task RunningWorkIsRefusedWithoutItsOwner()
    {
        var state = JsonNode.Parse(await AskAgent("viewer", "/state"))!;
        var executor = state["frameworks"]![0]!["executors"]![0]!;
        var task = $"framework_id={state["frameworks"]![0]!["id"]}&task_id={executor["tasks"]![0]!["id"]}";
        AssertNamesNobody(await _teams.Send("ads", "POST", $"/master/kill?{task}"), "register_frameworks");
        AssertNamesNobody(await SendToAgent("ads", $"/files/browse?path={executor["directory"]}"), "access_sandboxes");

        var session = $$"""
            {"type": "LAUNCH_NESTED_CONTAINER_SESSION", "launch_nested_container_session":
              {"container_id": {"value": "s", "parent": {"value": "{{executor["container"]}}"} }, "command": {"value": "id"} } }
            """;
        var (_, ticket) = await _teams.Send("ads", "GET", $"/master/exec_ticket?slave={state["id"]}");
        AssertNamesNobody(await SendToAgent("ads", "/api/v1", session, ticket), "run_tasks");
    }

    private async Task IsRefused(int status, string request, string? body, string reason)
    {
        var refusal = await _teams.Api("ads").Expect(status, request, body);
        var text = $"{refusal["message"]} {refusal["details"]?[0]?["errors"]?[0]}";
        Assert.Contains(reason, text, StringComparison.Ordinal);
        Assert.DoesNotMatch(ShopsNames, refusal.ToString());
    }

    private async Task<string> AskAgent(string principal, string path, string? body = null)
    {
        var (status, text) = await SendToAgent(principal, path, body);
        Assert.True(status == 200, $"{path} {body}: {status} {text}");
        return text;
    }

    private async Task<(int Status, string Text)> SendToAgent(string principal, string path, string? body = null, string? ticket = null)
    {
        var passes = JsonNode.Parse((await _teams.Send(principal, "GET", "/master/passes")).Text)!["passes"]!.AsObject();
        var url = (await _teams.AgentUrl).TrimEnd('/') + path;
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, url);
        request.Content = body is null ? null : new StringContent(body, null, "application/json");
        request.Headers.Add("Authorization", BearerHeader.Write((string)passes.Single().Value!));
        if (ticket is not null) request.Headers.Add("Mesos-Exec-Ticket", ticket);
        using var response = await MarathonClient.Http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
