using MesosOrleans.Tests.Support;
using Microsoft.Playwright;
using Xunit;

namespace MesosOrleans.Tests.Ui;

[Collection(WatchedClusterGroup.Name)]
public sealed class PodPageTests(WatchedCluster watched)
{
    private const string Pod = """
        id: pod
        role: shop
        user: USER
        containers:
          - {name: web, exec: {command: {shell: echo served; exec sleep 999}}, resources: {cpus: 0.1, mem: 32}, endpoints: [{name: http}]}
          - name: proxy
            lifecycle: {role: sidecar}
            exec: {command: {shell: "echo '<b>relayed'; exec sleep 999"}}
            resources: {cpus: 0.1, mem: 32}
        """;

    [Fact]
    public async Task The_page_of_a_pod_shows_its_containers_and_the_editor_keeps_them()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        await using var teams = new TeamCluster();
        await teams.Start();
        await using var window = await TeamPageTests.LogIn(watched, teams, "shop");
        var text = window.Page.GetByLabel("Definition");

        await window.Link("New service").ClickAsync();
        await Plan(Pod.Replace("USER", TeamCluster.ShopUser, StringComparison.Ordinal), "pod: create");
        await window.Button("Apply").ClickAsync();
        await window.Reads("proxy (sidecar)");
        await window.Link("Logs").ClickAsync();
        await window.Reads("#0:proxy out <b>relayed");
        await window.Reads("Succeeded");

        await window.Link("Copies").ClickAsync();
        await window.Picture("pod");
        await window.Page.GetByRole(AriaRole.Link, new() { Name = "proxy", Exact = true }).ClickAsync();
        await window.Reads("pod#0:proxy");

        await window.Go("/ui/edit/service/pod");
        await Plan(await text.InputValueAsync(), "pod: no change");
        Assert.Empty(window.Problems);

        async Task Plan(string definition, string expected)
        {
            await text.FillAsync(definition);
            await window.Button("Show the plan").ClickAsync();
            await window.Reads(expected);
        }
    }
}
