using Microsoft.Playwright;
using Xunit;

namespace MesosOrleans.Tests.Ui;

/// <summary>A table that is longer than the window begins with its first row from the first moment on, with scripts and without.</summary>
[Collection(WatchedClusterGroup.Name)]
public sealed class FirstRowsTests(WatchedCluster watched) : IAsyncLifetime
{
    private const int Tasks = 400;

    /// <summary>Looks after each change of the page, from its first HTML on, at the first row that takes room.</summary>
    private const string Watch = """
        document.addEventListener("DOMContentLoaded", () => {
            window.firstRows = new Set();
            const look = () => {
                const table = document.querySelector("table.data");
                if (table) {
                    firstRows.add([...table.tBodies[0].rows].find(row => row.offsetHeight > 0)?.querySelector("a")?.textContent ?? "no task");
                }
            };
            look();
            new MutationObserver(look).observe(document.body, { childList: true, subtree: true, attributes: true });
        });
        """;

    private EmulatedCluster _emulated = null!;

    public async ValueTask InitializeAsync() => _emulated = await EmulatedCluster.Start(2, "cpus:200;mem:64000;disk:100000", Tasks);

    public ValueTask DisposeAsync() => _emulated.DisposeAsync();

    [Fact, Trait("Category", "Long")]
    public async Task The_first_task_stands_first_from_the_first_moment_on_and_the_last_one_last()
    {
        await using (var still = await watched.Open(_emulated.Silo, runsScripts: false))
        {
            await still.Page.GotoAsync("/ui/tasks?sort=task");
            await Assertions.Expect(still.Page.Locator("table.data tbody tr").First).ToContainTextAsync("held-0");
        }

        await using var window = await watched.Open(_emulated.Silo);
        await window.Page.AddInitScriptAsync(Watch);
        await window.Go("/ui/tasks?sort=task");
        await window.Page.EvaluateAsync("window.scrollTo(0, document.documentElement.scrollHeight)");
        await Window.Sees(window.Page.GetByRole(AriaRole.Link, new() { Name = $"held-{(Tasks / 2) - 1}", Exact = true }));
        Assert.Equal(["held-0"], await window.Page.EvaluateAsync<string[]>("[...firstRows]"));
        Assert.Empty(window.Problems);
    }
}
