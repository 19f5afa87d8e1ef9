using MesosOrleans.Tests.EndToEnd.Routes;
using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Volumes.VolumeCluster;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

public sealed class ShopSurvivalTests
{
    /// <summary>All processes of this machine end with its first one, whose debugger's pipes nothing would remove.</summary>
    private static readonly string[] Mortal =
        ["env", "DOTNET_EnableDiagnostics=0", "unshare", "--pid", "--fork", "--kill-child", "--mount-proc"];

    private int _acknowledged;

    [Fact]
    public async Task The_shops_orders_survive_a_move_and_the_loss_of_the_databases_machine()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        await using var cluster = new VolumeCluster { SiloFlags = "--slave_ping_timeout=4secs" };
        await cluster.InitializeAsync();
        var port = FreePorts.Next();
        var backup = $"backup: {{repository: {cluster.Shared}/shop, passwordSecret: backup-key, cron: 0 3 1 1 *, stop: true}}";
        await cluster.Mesos.Run($"publish allow shop --ports={port}");
        await cluster.Ada("secret set shop-password", "swordfish");
        var shop = ShopTests.Shop.Replace("- id: db\n", $"- id: db\n    {backup}\n", StringComparison.Ordinal);
        await cluster.Ada($"service run - --var PORT={port} --var COPIES=1", shop);

        using var http = new HttpClient { BaseAddress = new($"http://{A}:{port}"), Timeout = TimeSpan.FromSeconds(10) };
        using var stop = new CancellationTokenSource();
        var ordering = Order(http, stop.Token);
        int saved;
        await cluster.StartAgent(C, Mortal);
        try
        {
            await MoreOrders();
            await cluster.Ada($"volumes move shop/db#0 {C}");
            await MoreOrders();
            saved = Volatile.Read(ref _acknowledged);
            Assert.InRange(await CountOrders(http), saved, int.MaxValue);
            await cluster.Ada("volumes backup shop/db#0");
            await MoreOrders();
        }
        finally
        {
            await cluster.Agent(C).Kill9();
            await stop.CancelAsync();
            await ordering;
        }

        await cluster.Shell($"rm -rf {C}/volumes");
        await cluster.Ada("volumes restore shop/db#0");

        Assert.NotEqual(C, (await cluster.Copy("shop/db")).Host);
        Assert.InRange(await CountOrders(http), saved, int.MaxValue);
    }

    private static async Task<int?> Ask(HttpClient http, HttpMethod method)
    {
        try
        {
            using var request = new HttpRequestMessage(method, "orders");
            using var answer = await http.SendAsync(request);
            return answer.IsSuccessStatusCode ? int.Parse((await answer.Content.ReadAsStringAsync()).Split(' ')[1], null) : null;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }

    private static async Task<int> CountOrders(HttpClient http)
    {
        int? count = null;
        await Eventually.Holds("the shop answers", async () =>
        {
            count = await Ask(http, HttpMethod.Get);
            return count is not null;
        });
        return count!.Value;
    }

    /// <summary>Each answer has the number of all orders, so one that is not larger than the last shows a loss.</summary>
    private async Task Order(HttpClient http, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            if (await Ask(http, HttpMethod.Post) is not { } count) continue;

            Assert.InRange(count, _acknowledged + 1, int.MaxValue);
            Volatile.Write(ref _acknowledged, count);
        }
    }

    private Task MoreOrders()
    {
        var wanted = Volatile.Read(ref _acknowledged) + 20;
        return Eventually.Holds("the shop takes orders", () => Volatile.Read(ref _acknowledged) >= wanted);
    }
}
