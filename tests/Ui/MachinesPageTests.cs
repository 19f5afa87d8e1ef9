using MesosOrleans.Authentication;
using MesosOrleans.Tests.Support;
using Microsoft.Playwright;
using Xunit;

namespace MesosOrleans.Tests.Ui;

[Collection(WatchedClusterGroup.Name)]
public sealed class MachinesPageTests(WatchedCluster watched)
{
    private const string Reason = "<b>new disk</b>";

    private const string Acls = """
        {"change_endpoints": [{"principals": {"values": ["reader"]}, "paths": {"type": "NONE"}}],
         "drain_agents": [{"principals": {"values": ["guest"]}, "agents": {"type": "NONE"}}],
         "reactivate_agents": [{"principals": {"values": ["guest"]}, "agents": {"type": "NONE"}}],
         "get_maintenance_schedules": [{"principals": {"values": ["guest"]}, "machines": {"type": "NONE"}}]}
        """;

    [Fact, Trait("Category", "Long")]
    public async Task An_operator_drains_and_undrains_a_machine_and_others_only_watch()
    {
        using var folder = new TemporaryFolder();
        var credentials = Path.Combine(folder.Path, "credentials");
        await File.WriteAllTextAsync(credentials, "ops secret\nguest secret\nreader secret\n");
        await using var cluster = await TestCluster.Start(0, "--authenticate_http", $"--credentials={credentials}", $"--acls={Acls}");
        await cluster.StartAgent("--hostname=node1");
        await cluster.StartAgent("--hostname=node2");
        var start = TimeProvider.System.GetUtcNow().AddHours(3).ToUnixTimeSeconds();
        await Post(cluster, "/maintenance/schedule", $$"""
            {"windows": [{"machine_ids": [{"hostname": "node2"}],
              "unavailability": {"start": {"nanoseconds": {{start}}000000000}, "duration": {"nanoseconds": 14400000000000} } }]}
            """);
        await Post(cluster, "/master/observe", "monitor=smart&hosts=node2&level=ERROR");

        await using var ops = await LogIn(cluster, "ops", ColorScheme.Light, 1280);
        await Button(ops, "Drain node1").ClickAsync();
        await ops.Page.GetByRole(AriaRole.Textbox, new() { Name = "Reason" }).FillAsync(Reason);
        await ops.Picture("drain-question");
        await Button(ops, "Drain the machine").ClickAsync();
        await Window.Sees(ops.Page.GetByRole(AriaRole.Img, new() { Name = "Drained from" }));
        await ops.Reads(Reason);
        await ops.Reads("by ops");
        await ops.Picture("machines-drained");

        foreach (var (name, windows) in new[] { ("guest", 0), ("reader", 1) })
        {
            await using var other = await LogIn(cluster, name, ColorScheme.Dark, 390);
            await other.Reads("Drained");
            await Window.SeesNo(other.Page.Locator("td button"));
            await Assertions.Expect(other.Page.GetByRole(AriaRole.Img, new() { Name = "Window from" })).ToHaveCountAsync(windows);
            await other.IsNoWiderThanItsWindow();
            await other.Picture("machines-drained-phone-dark");
        }

        await ops.Turn("/ui/slaves", "Agents");
        await ops.Reads("Sick");
        await ops.Picture("slaves-drained");
        await ops.Page.GetByRole(AriaRole.Link, new() { Name = "Drained" }).ClickAsync();
        await Button(ops, "Undrain node1").ClickAsync();
        await Button(ops, "Undrain the machine").ClickAsync();
        await Window.Sees(Button(ops, "Drain node1"));
        await Window.Sees(ops.Page.GetByRole(AriaRole.List, new() { Name = "History" }).GetByText(Reason));
        await ops.Picture("machine");
        Assert.Empty(ops.Problems);
    }

    private static ILocator Button(Window window, string name) =>
        window.Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private static async Task Post(TestCluster cluster, string path, string body)
    {
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Add("Authorization", BasicHeader.Write(new Credential("ops", "secret")));
        using var content = new StringContent(body, null, "application/x-www-form-urlencoded");
        using var answer = await http.PostAsync(new Uri($"http://{cluster.Master}{path}"), content);
        answer.EnsureSuccessStatusCode();
    }

    private async Task<Window> LogIn(TestCluster cluster, string principal, ColorScheme colours, int width)
    {
        var window = await watched.Open(cluster, colours, width);
        await window.Page.GotoAsync("/ui/machines");
        await window.Page.Locator("[name=principal]").FillAsync(principal);
        await window.Page.Locator("[name=secret]").FillAsync("secret");
        await window.Page.Keyboard.PressAsync("Enter");
        await window.Live();
        return window;
    }
}
