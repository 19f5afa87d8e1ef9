using System.Text.RegularExpressions;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace MesosOrleans.Tests.Ui;

[Collection(WatchedClusterGroup.Name)]
public sealed class TaskPageTests(WatchedCluster watched)
{
    private const string Red = "rgb(207, 34, 46)";

    private string Tasks => $"/ui/tasks/{watched.Framework.Scheduler.FrameworkId}";

    [Fact]
    public async Task An_unhealthy_task_is_red_and_its_page_shows_its_command_labels_and_usage()
    {
        const string Command = "echo '<i>starting</i>'; exec sleep 1000";
        await watched.Framework.Launch(TestFramework.Command("sick", Command) with
        {
            Labels = [new("team", "<i>shop</i>"), new("canary", null)],
            HealthCheck = new() { Command = new() { Value = "false" }, DelaySeconds = 0, GracePeriodSeconds = 0, Failures = 1000 },
        });
        var window = await watched.Tour(watched.Full);
        await window.Turn("/ui", "Overview");
        await window.Link("1 Unhealthy").ClickAsync();
        await Expect(window.Page.Locator("td .dot")).ToHaveCSSAsync("background-color", Red);
        await window.Picture("tasks-unhealthy");
        await window.Link("sick").ClickAsync();

        await window.Reads("fails its health check");
        await window.Reads(Command);
        await window.Reads("team=<i>shop</i>");
        await Window.SeesNo(window.Page.Locator("main :is(.good, .s-running, i)"));
        await Expect(window.Page.GetByLabel("Memory now")).ToHaveTextAsync(new Regex("[KM]B$"));
        await Expect(window.Page.GetByLabel("CPU now")).ToHaveTextAsync(new Regex(@"^\d+\.\d\d$"));
        await window.Picture("task-unhealthy");
        Assert.Empty(window.Problems);
    }

    [Fact]
    public async Task A_log_shows_colours_and_a_search_reaches_lines_before_those_shown()
    {
        await watched.Framework.Launch(TestFramework.Command("colours", """
            echo 'early <b>error</b>'; seq -f '%01000g' 300
            printf '\n\033[32mINFO\033[0m ready\n\n\033[1;31m<b>ERROR</b>\033[0m disk  full\n\033[43m WARN \033[m slow\n'
            """));
        await watched.Framework.Reaches("colours", TaskState.Finished);
        var window = await watched.Tour(watched.Full);
        await window.Turn($"{Tasks}/colours?view=file&path=stdout", "colours");
        var file = window.Page.Locator("pre.file");

        await Expect(file.GetByText("<b>ERROR</b>")).ToHaveCSSAsync("color", "rgb(255, 123, 114)");
        await Expect(file).Not.ToContainTextAsync("early");
        await window.Picture("log-colours");
        await window.Page.GetByRole(AriaRole.Searchbox).FillAsync("<b>error");

        await window.Reads("2 lines match.");
        Assert.Equal(["early <b>error</b>", "<b>ERROR</b> disk  full"], await file.Locator("div").AllTextContentsAsync());
        await Expect(file.Locator("mark")).ToHaveTextAsync(["<b>error", "<b>ERROR"]);
        await window.Picture("log-search");
        await window.Link("Overview").ClickAsync();
        await window.Reads("seq -f");
    }

    [Fact, Trait("Category", "Long")]
    public async Task The_graph_shows_a_busy_task_and_a_truncated_file_is_read_again()
    {
        var go = Path.Combine(watched.Full.Folder, "truncate");
        await watched.Framework.Launch(TestFramework.Command("busy", $"echo older > log; until [ -e {go} ]; do :; done; echo new > log"));
        await using var window = await watched.Open(watched.Full);
        await window.Go($"{Tasks}/busy");
        await Expect(window.Page.GetByLabel("CPU now")).ToHaveTextAsync(new Regex("[1-9]"));
        await Expect(window.Page.Locator(".usage .used").First).ToHaveAttributeAsync("d", new Regex("L.*L.*L.*L"));
        await window.Pictures("task-busy");
        await window.Turn($"{Tasks}/busy?view=file&path=log", "busy");
        await window.ReadsInFile("older");

        await File.WriteAllTextAsync(go, "");

        await Expect(window.Page.Locator("pre.file")).ToHaveTextAsync("new");
        await window.Pictures("log");
    }
}
