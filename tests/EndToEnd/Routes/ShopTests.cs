using System.Diagnostics;
using System.Globalization;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Routes;

public sealed class ShopTests
{
    public static string FileName => $"{Repository.Root}/examples/shop/shop.yaml";

    /// <summary>The shop for standard input, which has no files beside it. Its nightly report is not due while the tests run.</summary>
    public static string Shop { get; } = File.ReadAllText(FileName)
        .Replace("source: ./", $"source: {Repository.Root}/examples/shop/", StringComparison.Ordinal)
        .Replace("cron: 30 2 ", $"cron: 30 {DateTime.UtcNow.AddHours(12).Hour} ", StringComparison.Ordinal);

    [Fact]
    public async Task The_shop_answers_every_request_through_updates_a_drain_crashes_and_a_restore()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(3);
        var (master, edge) = (network.Machines[0], network.Machines[1]);
        await using var mesos = new Operator();
        using var http = new HttpClient();
        var token = (await mesos.Run($"init --ip={master.Address} --work_dir=silo")).Split('=')[^1];
        var silo = await mesos.Start("silo --work_dir=silo", master);
        var edgeLine = $"agent --join={token} --work_dir=edge --metrics_credentials={mesos.Write("scraper", "prometheus secret")}";
        var agent = await mesos.Start(edgeLine, edge);
        await mesos.Start($"agent --join={token} --work_dir=inner", network.Machines[2]);
        await mesos.Run("login", "ada", await mesos.Run("user add ada --roles=shop --unix_users=daemon"));
        await mesos.Run("secret set shop-password", "ada", "swordfish");
        await mesos.Refused("mesos publish allow shop", "service run -", "ada", Shop);
        await mesos.Refused("Only an operator", "publish allow shop --ports=8080", "ada");
        await mesos.Run("publish allow shop --ports=8080");
        await mesos.Run("backup --work_dir=silo before-the-shop");
        Assert.False(Directory.Exists($"{mesos.Folder}/edge/meta/router"));

        var url = $"http://{edge.Address}:8080/";
        await mesos.Run("service run -", "ada", Shop);
        Assert.Contains(url, await mesos.Run("describe shop/web", "ada"), StringComparison.Ordinal);
        (await http.PostAsync(url + "orders", null)).EnsureSuccessStatusCode();
        await mesos.Run("job start shop/report", "ada");

        await using var load = new SteadyLoad(url);
        await mesos.Run("service run -", "ada", Shop.Replace("Welcome", "Hello", StringComparison.Ordinal));
        await IsWhole();
        await mesos.Try("service run - --no-wait", "ada", Shop.Replace("path: /,", "path: /wrong,", StringComparison.Ordinal));
        await Eventually.Holds("the bad copies run", async () => (int)(await mesos.Json("service status shop/web"))["tasksRunning"]! == 6);
        await mesos.Run("service rollback shop/web", "ada");
        await IsWhole();

        var database = (string)(await mesos.Json("service status shop/db"))["tasks"]![0]!["host"]!;
        var drained = network.Machines.Skip(1).Single(machine => machine.Address != database).Address;
        await mesos.Run($"drain {drained}");
        Assert.All(
            (await mesos.Json("service status shop/web"))["tasks"]!.AsArray(), task => Assert.Equal(database, (string?)task!["host"]));
        await mesos.Run($"undrain {drained}");
        await agent.Kill9();
        await IsWhole();
        await mesos.Start(edgeLine, edge);
        await IsWhole();

        var victim = (await mesos.Tasks("shop/web"))[0];
        Kill(Directory.GetFiles(mesos.Folder, "command.pid", SearchOption.AllDirectories)
            .First(path => path.Contains(victim, StringComparison.Ordinal)));
        await Eventually.Holds("the copy is replaced", async () => !(await mesos.Tasks("shop/web")).Contains(victim));
        Assert.InRange((await load.Failures()).Length, 0, SteadyLoad.Clients);

        await silo.Kill9();
        await IsWhole();
        Kill($"{mesos.Folder}/edge/meta/router/run/command.pid");
        await Eventually.Holds("a new router has the last table", async () => await load.Failures() is []);

        foreach (var path in Directory.GetFileSystemEntries($"{mesos.Folder}/silo").Where(path => Path.GetFileName(path) != "security"))
            Directory.Move(path, $"{mesos.Folder}/lost-{Path.GetFileName(path)}");
        await mesos.Run("restore before-the-shop --work_dir=silo");
        await mesos.Start("silo --work_dir=silo", master);
        await Eventually.Holds("the address is found again", async () =>
            (await mesos.Try("service status shop/web", "ada")).Printed.Contains(url, StringComparison.Ordinal));
        await IsWhole();

        await using var scrape = TestProgram.StartCommand(
            ["curl", "-s", "--cacert", $"{mesos.Folder}/edge/security/ca.crt", "-u", "prometheus:secret",
                $"https://{edge.Address}:5051/metrics"]);
        await scrape.Exit();
        Assert.Matches("router_requests_total.*service=\"shop/web\".*} [1-9]", scrape.Printed);
        Assert.Matches("router_latency_bucket.*le=\"\\+Inf\"", scrape.Printed);

        async Task IsWhole()
        {
            Assert.Empty(await load.Failures());
            Assert.Matches("^Hello from copy", await http.GetStringAsync(url));
            Assert.Equal("orders: 1\n", await http.GetStringAsync(url + "orders"));
        }
    }

    private static void Kill(string pidFile)
    {
        using var process = Process.GetProcessById(int.Parse(File.ReadAllText(pidFile).Split(' ')[0], CultureInfo.InvariantCulture));
        process.Kill();
    }
}
