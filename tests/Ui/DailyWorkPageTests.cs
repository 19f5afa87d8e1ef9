using MesosOrleans.Tests.Support;
using Microsoft.Playwright;
using Xunit;

namespace MesosOrleans.Tests.Ui;

[Collection(WatchedClusterGroup.Name)]
public sealed class DailyWorkPageTests(WatchedCluster watched)
{
    private const string Web = "id: shop/web\nrole: shop\nuser: USER\ncpus: 0.1\ninstances: 2\ncmd: echo '<b>hello'; exec sleep 999\n";

    [Fact]
    public async Task A_team_creates_reads_enters_breaks_and_removes_its_work_in_the_browser()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        await using var teams = new TeamCluster();
        await teams.Start();
        var web = Web.Replace("USER", (string)System.Text.Json.Nodes.JsonNode.Parse(TeamCluster.Work("shop").Replace('\'', '"'))!["user"]!,
            StringComparison.Ordinal);
        await using var window = await TeamPageTests.LogIn(watched, teams, "shop");
        var (page, text) = (window.Page, window.Page.GetByLabel("Definition"));

        await window.Link("New service").ClickAsync();
        await Plan(web + "memm: 1", "line:7: /memm: is not a known field");
        await Plan(web.Replace("role: shop", "role: ads", StringComparison.Ordinal), "Not authorized");
        await Plan($"{web}# {new string('x', 100_000)}", "shop/web: create");
        await window.Button("Apply").ClickAsync();
        await window.Link("Logs").ClickAsync();
        await window.Reads("#1 out <b>hello");
        await window.Reads("Succeeded");
        await window.Picture("service-logs");

        await window.Link("Copies").ClickAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = "#1 " }).ClickAsync();
        await window.Reads("Placed");
        await Window.Sees(window.Link("shop/web"));
        await window.Picture("task-timeline");
        await window.Link("Shell").ClickAsync();
        await window.Button("Open a shell").ClickAsync();
        await page.Locator(".xterm-helper-textarea").PressSequentiallyAsync("echo copy-$MESOS_COPY_INDEX\n");
        await window.Reads("copy-1");
        await window.Picture("task-shell");
        var shell = page.Url;
        await page.Keyboard.TypeAsync("exit 3\n");
        await window.Reads("The shell has exited with 3");

        await using (var reader = await TeamPageTests.LogIn(watched, teams, "viewer"))
        {
            await reader.Go(shell);
            await reader.Button("Open a shell").ClickAsync();
            await reader.Reads("restricts change_endpoints");
            await reader.Go("/ui/edit/service/shop/web");
            await reader.Reads("that you may change");
        }

        await window.Go("/ui/edit/service/shop/web");
        var stored = await text.InputValueAsync();
        Assert.Equal(web.Split('\n').Length, stored.Split('\n').Length);
        await Plan(stored, "shop/web: no change");
        await text.FillAsync(stored.Replace("exec sleep 999", "cat missing.conf", StringComparison.Ordinal));
        await window.Button("Apply").ClickAsync();
        await window.Reads("nothing was applied");
        await window.Picture("edit");
        await window.Button("Apply").ClickAsync();
        await window.Reads("missing.conf: No such file");
        await window.Reads("0 / 2 + 2 old");
        await Assertions.Expect(page.Locator("main").GetByText("exited with status 1")).ToHaveCountAsync(1);
        await window.Pictures("service-problem");
        await window.Link("shop").ClickAsync();
        await window.Reads("missing.conf: No such file");
        await window.Pictures("group");
        await window.Go("/ui");
        await window.Reads("the update of shop/web is failing");
        await window.Picture("overview-problem");

        await using (var ops = await TeamPageTests.LogIn(watched, teams, "ops"))
        {
            await ops.Go("/ui/machines");
            await ops.Button("Drain 127.0.0.1").ClickAsync();
            await Window.Sees(ops.Page.GetByText("shop/web waits"));
            await ops.Picture("drain-plan");
        }

        await window.Go("/ui/services/shop/web?view=versions");
        await window.Button("Roll back").ClickAsync();
        await window.Button("Undo the deployment").ClickAsync();
        await Window.Sees(window.Link("Cancelled"));
        await window.Pictures("versions");
        await window.Reads("Succeeded");
        await teams.Api("shop").Begin("PUT apps/shop/web", "{'disk':1e6}");
        await Window.Sees(page.Locator(".facts").GetByText("Waiting"));
        foreach (var button in (string[])["Remove", "Remove the service", "Replace the deployment"])
            await window.Button(button).ClickAsync();
        await window.Reads("There is no service");

        await window.Go("/ui/edit/job");
        await Plan(web.Replace("instances: 2", "cron: 0 0 29 2 *", StringComparison.Ordinal), "shop/web: create");
        await window.Button("Apply").ClickAsync();
        await window.Link("Edit").ClickAsync();
        await Assertions.Expect(text).ToBeVisibleAsync();
        await Plan(await text.InputValueAsync(), "shop/web: no change");
        foreach (var button in (string[])["Apply", "Remove", "Remove the job"]) await window.Button(button).ClickAsync();
        await window.Reads("There is no job");
        Assert.Empty(window.Problems);

        async Task Plan(string definition, string expected)
        {
            await text.FillAsync(definition);
            await window.Button("Show the plan").ClickAsync();
            await window.Reads(expected);
        }
    }

    [Fact]
    public async Task The_pages_of_groups_secrets_volumes_and_addresses_show_a_team_only_its_own()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        await using var teams = new TeamCluster();
        await teams.Start("--max_completed_tasks_per_framework=1");
        var shop = teams.Api("shop");
        await shop.Expect(200, "PUT secrets/orders-key?role=shop", "{'value':'AQID'}");
        await teams.Api("ops").Deploy("PUT apps/orders/db", TeamCluster.Work("shop",
            $"'secrets':{{'k':{{'source':'orders-key'}}}},'portDefinitions':[{{}}],'publish':[{{'port':{FreePorts.Next()}}}],"
            + "'backup':{'repository':'/nonexistent/<b>','passwordSecret':'orders-key','stop':false},"
            + "'container':{'volumes':[{'containerPath':'data','persistent':{'size':8}}]}"), 201);
        await shop.Expect(201, "POST volume-operations/orders/db/0/move");
        await shop.Expect(201, "POST pods", $$$"""
            {"id":"orders/pod","role":"shop","user":"{{{TeamCluster.ShopUser}}}","containers":[
                {"name":"a","resources":{"cpus":0.1,"mem":32},"exec":{"command":{"shell":"exec sleep 999"} } }]}
            """);
        await shop.Expect(201, "PUT jobs/orders/report", TeamCluster.Work("shop", "'cron':'0 0 29 2 *'"));
        (string Path, string Own, string Other)[] pages =
        [
            ("groups/orders", "orders/report", "There is no group"), ("secrets", "orders-key", "No secrets yet"),
            ("volumes", "orders/db#0: data", "No persistent volumes"), ("addresses", "tcp://", "No service publishes"),
            ("volumes", "move of orders/db#0", "No persistent volumes"), ("volumes", "None yet", "No persistent volumes"),
            ("services/orders", "is a group", "There is no service"), ("services/orders/pod", "Container", "There is no service"),
            ("services/orders/pod?view=versions", "(current)", "There is no service"),
            ("services/orders/pod?view=deployments", "Start orders/pod", "There is no service"),
            ("jobs/orders/report", "No runs yet", "There is no job"), ("users", "mesos init", "mesos init"),
        ];
        await using var owner = await TeamPageTests.LogIn(watched, teams, "shop");
        await using var other = await TeamPageTests.LogIn(watched, teams, "ads");

        foreach (var (path, own, foreign) in pages)
        {
            await owner.Go($"/ui/{path}");
            await owner.Reads(own);
            await owner.Pictures("own-" + string.Concat(path.Select(letter => char.IsLetter(letter) ? letter : '-')));
            await other.Go($"/ui/{path}");
            await other.Reads(foreign);
        }

        // The second run makes the masters forget the first.
        await shop.Expect(201, "PUT jobs/orders/once", TeamCluster.Work("shop", "'cmd':'echo run $MESOS_JOB_RUN_ID'"));
        foreach (var count in (int[])[1, 2])
        {
            await shop.Expect(201, "POST jobs/orders/once/runs");
            await shop.Until("jobs/orders/once", job => (int?)job["successCount"] == count);
        }

        await owner.Go("/ui/jobs/orders/once");
        await owner.Link("#1").ClickAsync();
        await owner.Link("stdout").ClickAsync();
        await owner.ReadsInFile("run 1");
        await other.Go(owner.Page.Url);
        await other.Reads("was not found");

        await owner.Go("/ui/edit/service/orders/pod");
        Assert.DoesNotContain("scheduling", await owner.Page.GetByLabel("Definition").InputValueAsync(), StringComparison.Ordinal);
        Assert.Empty(owner.Problems);
    }
}
