using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Microsoft.Playwright;
using Xunit;

namespace MesosOrleans.Tests.Ui;

[Collection(WatchedClusterGroup.Name)]
public sealed class QuotaPageTests(WatchedCluster watched)
{
    [Fact, Trait("Category", "Long")]
    public async Task A_parent_shows_its_guarantee_its_limit_and_what_its_child_consumes()
    {
        using var folder = new TemporaryFolder();
        var login = folder.File("login", "ops secret");
        await using var cluster = await TestCluster.Start(1, $"--credentials={login}");
        await using var framework = await TestFramework.Subscribe(cluster.Master, new() { Name = "shop", Role = "eng/<b>web" });
        await framework.Launch(TestFramework.Command("web", "sleep 600", "cpus:0.5;mem:128"));
        await framework.Reaches("web", TaskState.Running);
        await using var command = TestProgram.Start(
            "Cli", "quota", "set", "eng", "--guarantee=cpus:1", "--limit=cpus:2;mem:100", "--force", $"--credential={login}",
            $"--master={cluster.Master}");
        Assert.Equal(0, await command.Exit());

        await using var window = await watched.Open(cluster);
        await window.Go("/ui/roles");
        var cpus = window.Page.GetByLabel("CPUs quota of eng");
        await Assertions.Expect(cpus.Locator(".n")).ToHaveTextAsync(["0.5", "1", "2"]);
        await Assertions.Expect(cpus.Locator(".used")).ToHaveAttributeAsync("style", "width:25%");
        await window.Reads("Over limit");
        await window.Reads("eng/<b>web");
        await window.Picture("quota");
        await window.Page.SetViewportSizeAsync(390, 800);
        await window.Go("/ui/roles");
        await window.IsNoWiderThanItsWindow();
    }
}
