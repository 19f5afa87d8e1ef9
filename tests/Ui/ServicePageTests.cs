using MesosOrleans.Authentication;
using MesosOrleans.Tests.Support;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace MesosOrleans.Tests.Ui;

[Collection(WatchedClusterGroup.Name)]
public sealed class ServicePageTests(WatchedCluster watched, ServiceCluster services) : IClassFixture<ServiceCluster>
{
    [Fact]
    public async Task A_service_names_its_secrets_and_the_copies_that_have_an_old_one()
    {
        await Set("first");
        await services.Put("/locked", """{"secrets": {"s": {"source": "db-key"}}, "env": {"KEY": {"secret": "s"}}}""");
        await using var window = await Open("/ui/services/locked");
        await Settles(window);
        await window.Reads("db-key");

        await Set("second");

        await window.Go("/ui/services/locked");
        await window.Reads("old secret: db-key");
        await window.Picture("service-secrets");
        Assert.Empty(window.Problems);

        async Task Set(string value)
        {
            await using var command =
                await Support.TestProgram.StartWithInput("Cli", value, "secret", "set", "db-key", $"--master={services.Cluster.Master}");
            Assert.True(await command.Exit() == 0, command.Output);
        }
    }

    [Fact]
    public async Task The_queue_shows_what_waits_and_leads_to_an_arrays_counts()
    {
        var cluster = services.Cluster;
        await ServiceCluster.Post(cluster, "/v2/jobs", """{"id": "wide", "cmd": "true", "array": "1-50", "cpus": 9999, "priority": 3}""");
        await ServiceCluster.Post(cluster, "/v2/jobs", """{"id": "later", "cmd": "true", "after": ["wide"]}""");
        await ServiceCluster.Post(cluster, "/v2/jobs/wide/runs", "{}");

        await using var window = await Open("/ui/queue");
        await window.Reads("No agent fits");
        await window.Reads("Run 1 waits for run 1 of wide");
        await window.Pictures("queue");
        await window.IsNoWiderThanItsWindow();
        await window.Link("wide").ClickAsync();
        await window.Reads("0 of 50 succeeded");
        await window.Picture("array");

        Assert.Empty(window.Problems);
        await new MarathonClient(cluster.Master).Expect(200, "DELETE jobs/later");
        await new MarathonClient(cluster.Master).Expect(200, "DELETE jobs/wide");
    }

    [Fact]
    public async Task A_service_is_scaled_but_not_from_a_page_under_another_name()
    {
        await services.Put("/small", """{"instances": 0}""");
        // Chromium resolves every name below localhost to the loopback address.
        await using var window = await watched.Open($"other.localhost:{services.Cluster.Master.Split(':')[1]}");
        await window.Go("/ui/services/small");
        await Scale(window, "1");
        await Hears(window, "changes work only at the silo's IP address");
        Assert.Equal(0, (int)(await services.App("/small"))["instances"]!);

        await window.Go($"http://{services.Cluster.Master}/ui/services/small");
        await Settles(window);
        await Scale(window, "2");

        await window.Reads("2 / 2");
        Assert.Empty(window.Problems);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_service_is_restarted_updated_with_a_canary_and_rolled_back()
    {
        const string Id = "/shop/web.v1";
        await services.Put(Id, """{"instances": 2, "labels": {"team": "<i>shop</i>"}, "env": {"TOKEN": "hunter2"}}""");
        await using var window = await Open($"/ui/services{Id}");
        await Settles(window);
        await window.Reads("team=<i>shop</i>");
        await window.Pictures("service");
        await Click(window, "Roll back");
        await Hears(window, "no earlier configuration");
        var first = await window.Page.Locator("td.c-copy").First.InnerTextAsync();
        await Click(window, "Restart", "Restart the service");
        await Window.SeesNo(window.Link(first));
        await Settles(window);

        await services.Put(Id, """{"instances": 2, "cmd": "exec sleep 2000", "rollout": {"canaries": 1}}""");
        await Window.Sees(window.Button("Promote"));
        await window.Picture("service-canary");
        await window.Link("Canary").ClickAsync();
        await window.Reads("Its services now");
        await window.Pictures("deployment");
        await Click(window, "Promote", "Promote the deployment");
        await window.Reads("Succeeded");

        await window.Link(Id[1..]).ClickAsync();
        await window.Link("Versions").ClickAsync();
        await window.Reads("cmd: exec sleep 1000 → exec sleep 2000");
        await Expect(window.Page.Locator("main")).Not.ToContainTextAsync("hunter2");
        await window.Pictures("service-versions");
        await Click(window, "Roll back");
        await Hears(window, "cmd: exec sleep 2000 → exec sleep 1000");
        await window.Picture("rollback-question");
        await Click(window, "Roll the service back");
        await Expect(window.Page.Locator(".command")).ToHaveTextAsync("exec sleep 1000");
        await window.Turn("/ui/deployments", "Deployments");
        await Expect(window.Link($"Update {Id[1..]}")).ToHaveCountAsync(3);
        await window.Pictures("deployments-full");
        Assert.Empty(window.Problems);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_waiting_service_says_why_and_its_deployment_is_replaced_undone_or_cancelled()
    {
        await services.Put("/huge", """{"mem": 100000}""");
        await using var window = await Open("/ui/services/huge");
        await Expect(window.Page.GetByLabel("Explanation").Locator("li")).ToContainTextAsync("mem");
        await window.Pictures("service-waiting");
        await Scale(window, "-1");
        await Hears(window, "Enter a whole number");
        await window.Picture("scale-question");
        await Click(window, "Cancel");

        await Scale(window, "3");
        await Click(window, "Replace the deployment");
        await window.Reads("0 / 3");
        await Click(window, "Roll back", "Undo the deployment");
        await window.Reads("0 / 1");
        await window.Link("Running").ClickAsync();
        await Click(window, "Cancel deployment", "Stop the deployment");

        await window.Reads("Cancelled");
        Assert.Empty((await services.App("/huge"))["deployments"]!.AsArray());
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_copy_that_fails_the_schedulers_own_check_is_unhealthy_on_every_page()
    {
        await services.Put("/deaf", """
            {"portDefinitions": [{"port": 0}], "healthChecks": [
              {"protocol": "COMMAND", "command": {"value": "true"}, "delaySeconds": 0},
              {"protocol": "TCP", "gracePeriodSeconds": 0, "intervalSeconds": 2, "timeoutSeconds": 1, "maxConsecutiveFailures": 0}]}
            """);
        await using var window = await Open("/ui/services?state=unhealthy");
        await window.Link("deaf").ClickAsync();
        await window.Page.Locator("td.c-host a").ClickAsync();
        await window.Reads("The agent takes new tasks");
        var row = window.Page.Locator("tr:has(.bad)");
        await Window.Sees(row);
        await window.Pictures("slave");
        await row.Locator(".c-task a").ClickAsync();

        await window.Reads("fails its health check");
        await Window.SeesNo(window.Page.Locator("main :is(.good, .s-running):not(.history-list *)"));
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_job_is_run_and_paused_and_a_waiting_run_is_explained_and_stopped()
    {
        await ServiceCluster.Post(services.Cluster, "/v2/jobs", """{"id": "db.backup", "cmd": "echo saved", "cron": "0 3 29 2 *"}""");
        await ServiceCluster.Post(services.Cluster, "/v2/jobs", """{"id": "train", "cmd": "true", "cpus": 64}""");
        await using var window = await Open("/ui/jobs/db.backup");
        await Click(window, "Run now", "Start a run");
        await window.Reads("1 succeeded, 0 failed");
        await Click(window, "Pause");
        await window.Reads("(paused)");
        await Click(window, "Resume");
        await window.Reads("Next run");
        await window.Link("#1").ClickAsync();
        await window.Link("stdout").ClickAsync();
        await window.ReadsInFile("saved");

        await window.Go("/ui/jobs");
        await window.Pictures("jobs-full");
        await window.Link("train").ClickAsync();
        await Click(window, "Run now", "Start a run");
        await Expect(window.Page.GetByLabel("Explanation")).ToContainTextAsync("cpus");
        await window.Pictures("job");
        await Click(window, "Stop run 1", "Stop the run");
        await Expect(window.Page.Locator("td.c-state")).ToHaveTextAsync("Stopped");
        Assert.Empty(window.Problems);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_thousand_services_are_scrolled_and_searched_with_few_rows_in_the_page()
    {
        var apps = Enumerable.Range(1, 1000).Select(i => $$"""{"id": "/zone/app-{{i}}", "cmd": "sleep 1", "instances": 0}""");
        await ServiceCluster.Post(services.Cluster, "/v2/services", $"[{string.Join(',', apps)}]");
        await using var window = await Open("/ui/services");
        await Window.Sees(window.Link("zone/app-1"));
        await window.Pictures("services-full");
        await window.Page.Keyboard.PressAsync("End");
        await Window.Sees(window.Link("zone/app-1000"));
        Assert.InRange(await window.Page.Locator("tr").CountAsync(), 1, 150);

        await window.Page.GetByRole(AriaRole.Searchbox).FillAsync("APP-777");

        await Expect(window.Page.Locator("td a")).ToHaveTextAsync(["zone/app-777"]);
        await window.Page.GetByRole(AriaRole.Link, new() { Name = "Services" }).ClickAsync();
        await Expect(window.Page.GetByRole(AriaRole.Searchbox)).ToBeEmptyAsync();
        Assert.Empty(window.Problems);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_change_needs_the_right_to_act_in_the_UI_and_to_run_the_tasks()
    {
        using var folder = new TemporaryFolder();
        var credentials = Path.Combine(folder.Path, "credentials");
        await File.WriteAllTextAsync(credentials, "ops secret\nguest secret\nreader secret\n");
        await using var cluster = await TestCluster.Start(0, "--authenticate_http", $"--credentials={credentials}", """
            --acls={"change_endpoints": [{"principals": {"values": ["reader"]}, "paths": {"type": "NONE"}}],
                    "run_tasks": [{"principals": {"values": ["guest"]}, "users": {"type": "NONE"}}]}
            """);
        cluster.Reader = new Credential("ops", "secret");
        await ServiceCluster.Post(cluster, "/v2/apps", """{"id": "web", "cmd": "true", "instances": 0}""");
        await ServiceCluster.Post(cluster, "/v2/jobs", """{"id": "report", "cmd": "true"}""");
        await using var window = await watched.Open(cluster);

        await LogIn("reader");
        await Window.SeesNo(window.Page.Locator("main .actions button"));

        await LogIn("guest");
        await Scale(window, "5");
        await Hears(window, "Scale web to 5: Not authorized");
        await window.Turn("/ui/jobs/report", "report");
        await Click(window, "Run now", "Start a run");
        await Hears(window, "Run report: Not authorized");

        await LogIn("ops");
        await Scale(window, "2");
        await window.Link("Versions").ClickAsync();
        await window.Reads("instances: 0 → 2");
        await window.Reads("by ops (current)");

        async Task LogIn(string principal)
        {
            await window.Page.Context.ClearCookiesAsync();
            await window.Page.GotoAsync("/ui/services/web");
            await window.Page.GetByLabel("Principal").FillAsync(principal);
            await window.Page.GetByLabel("Secret").FillAsync("secret");
            await Click(window, "Log in");
            await window.Live();
            await window.Reads("Suspended");
        }
    }

    private static Task Hears(Window window, string text) => Window.Sees(window.Page.GetByText(text));

    private static Task Settles(Window window) => Window.Sees(window.Link("Succeeded"));

    private static async Task Click(Window window, params string[] buttons)
    {
        foreach (var button in buttons)
        {
            await window.Button(button).ClickAsync();
        }
    }

    private static async Task Scale(Window window, string count)
    {
        await Click(window, "Scale");
        var copies = window.Page.GetByRole(AriaRole.Textbox, new() { Name = "Copies" });
        await Expect(copies).ToBeFocusedAsync();
        await copies.FillAsync(count);
        await copies.PressAsync("Enter");
    }

    private async Task<Window> Open(string path)
    {
        var window = await watched.Open(services.Cluster);
        await window.Go(path);
        return window;
    }
}
