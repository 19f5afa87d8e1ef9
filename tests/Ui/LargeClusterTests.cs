using System.Diagnostics;
using System.Globalization;
using Microsoft.Playwright;
using Xunit;

namespace MesosOrleans.Tests.Ui;

/// <summary>The pages of a cluster of 50 slaves and 5,000 tasks, emulated: what they show, how they look (screenshots <c>large-…</c>), and, printed, how soon the overview is usable.</summary>
[Collection(WatchedClusterGroup.Name)]
public sealed class LargeClusterTests(WatchedCluster watched, ITestOutputHelper output) : IAsyncLifetime
{
    private const int Slaves = 50, Tasks = 5_000, Looks = 9;

    /// <summary>Where the time goes, in ms since the browser began.</summary>
    private const string Milestones = """
        (() => {
            const [page] = performance.getEntriesByType("navigation");
            const [live] = performance.getEntriesByName("live");
            const files = performance.getEntriesByType("resource").map(one => `${one.name.split("/").pop()} ${one.startTime | 0}-${one.responseEnd | 0}`);
            return `asked ${page.requestStart | 0}, first byte ${page.responseStart | 0}, page ${page.responseEnd | 0}, drawn ${page.domContentLoadedEventEnd | 0}, answers ${live.startTime | 0}; ${files.join(", ")}`;
        })()
        """;

    private EmulatedCluster _emulated = null!;

    public async ValueTask InitializeAsync() => _emulated = await EmulatedCluster.Start(Slaves, "cpus:16;mem:8192;disk:100000", Tasks);

    public ValueTask DisposeAsync() => _emulated.DisposeAsync();

    [Fact, Trait("Category", "Long")]
    public async Task Fifty_slaves_with_five_thousand_tasks_are_shown_on_every_page_and_found_by_the_search()
    {
        await MeasureOverview();
        await using var window = await watched.Open(_emulated.Silo);
        await window.Go("/ui");
        foreach (var (page, title, words) in new[]
                 {
                     ("", "Overview", "50 connected"), ("/frameworks", "Frameworks", "held"),
                     ("/slaves", "Agents", "emulated-1"), ("/tasks", "Tasks", "held-"),
                     ("/offers", "Offers", "Nothing is on offer."), ("/roles", "Roles", "weight 2"), ("/registry", "Registry", "50"), ("/silos", "Silos", "leads"),
                 })
        {
            await window.Turn("/ui" + page, title);
            await window.Reads(words);
            await window.Picture($"large-{(page.Length == 0 ? "overview" : page[1..])}");
        }

        await SearchesAndOpens(window);
        await using var phone = await watched.Open(_emulated.Silo, ColorScheme.Dark, 390, 844);
        foreach (var (page, name) in new[] { ("/ui", "overview"), ("/ui/slaves", "slaves"), ("/ui/tasks", "tasks") })
        {
            await phone.Go(page);
            await Window.Sees(phone.Page.Locator("main .mud-paper, main table"));
            await phone.IsNoWiderThanItsWindow();
            await phone.Picture($"large-{name}-phone");
        }

        Assert.Empty(window.Problems.Concat(phone.Problems));
    }

    private static async Task SearchesAndOpens(Window window)
    {
        await window.Turn("/ui/tasks", "Tasks");
        await window.Page.GetByRole(AriaRole.Searchbox).FillAsync("held-249");
        // Of each of the two frameworks held-249 and held-2490 to held-2499.
        await Assertions.Expect(window.Page.Locator("table.data tbody tr:has(a)")).ToHaveCountAsync(22);
        await window.Picture("large-tasks-search");
        await window.Page.GetByRole(AriaRole.Link, new() { Name = "held-2499", Exact = true }).First.ClickAsync();
        // The list says "Running" too, so only the number of links shows that the task's page has come.
        await Assertions.Expect(window.Page.GetByRole(AriaRole.Link, new() { Name = "emulated-" })).ToHaveCountAsync(1);
        await window.Reads("Running");
        await window.Picture("large-task");
        await window.Page.GetByRole(AriaRole.Link, new() { Name = "emulated-" }).ClickAsync();
        await window.Reads("held-24");
        await window.Picture("large-slave");
        await window.Turn("/ui/frameworks", "Frameworks");
        await window.Page.Locator("table.data tbody tr:has(a)").First.GetByRole(AriaRole.Link).First.ClickAsync();
        await window.Reads("held-");
        await window.Picture("large-framework");
    }

    /// <summary>From the address to a page that shows the cluster and answers, in a browser that has nothing of it yet; the median of some looks.</summary>
    private async Task MeasureOverview()
    {
        var times = new List<double>();
        for (var i = 0; i < Looks; i++)
        {
            await using var window = await watched.Open(_emulated.Silo);
            var begin = Stopwatch.GetTimestamp();
            await window.Go("/ui");
            await window.Reads("50 connected");
            times.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
            output.WriteLine(await window.Page.EvaluateAsync<string>(Milestones));
        }

        var all = string.Join(' ', times.Select(time => time.ToString("0", CultureInfo.InvariantCulture)));
        times.Sort();
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"overview usable after {times[Looks / 2]:0} ms (median), {times[^1]:0} ms at most; in turn: {all}"));
    }
}
