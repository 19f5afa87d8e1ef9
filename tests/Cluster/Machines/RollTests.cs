using System.Text.Json.Nodes;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Machines;

public sealed class RollTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Credentials => $"--credentials={GuardedCluster.Write(_folder.Path)}";

    public void Dispose() => _folder.Dispose();

    [Fact, Trait("Category", "Long")]
    public async Task A_roll_restarts_six_agents_and_loses_the_leader_while_two_of_three_copies_always_answer()
    {
        string[] names = ["m0", "m1", "m2", "m3", "m4", "m5"];
        ShellScript.Write(PathOf("actions"), "restart", "echo $ACTION_MACHINE >>../log; kill $(cat ../$ACTION_MACHINE.pid)");
        await using var cluster = await TestSilos.Start(
            2, 0, Credentials, "--max_machines_out=3", "--machine_probation=1secs", "--allocation_interval=500ms");
        var leader = await cluster.LeaderSeenBy(0);
        var api = new MachinesApi(cluster.AddressOf(1 - leader));
        await using var scheduler = await MesosScheduler.Subscribe(cluster.Masters, new() { Name = "web", FailoverTimeout = 600 });
        var service = new HttpService(scheduler);
        using var stop = new CancellationTokenSource();
        // The copies begin on the three machines that go out together, so only the task budget keeps the service up.
        List<Task> background = [service.Keep(stop.Token), .. names[..3].Select(name => Supervise(name, cluster.Masters, stop.Token))];
        try
        {
            await Eventually.Holds("all copies answer", async () => await service.CountAnswers() == HttpService.Copies);
            background.AddRange(names[3..].Select(name => Supervise(name, cluster.Masters, stop.Token)));
            await api.Until("all agents report", view => MachinesApi.All(view).Count(one => one["actions"]!.AsArray().Count > 0) == 6);

            var (rolling, fewest) = (Roll(), HttpService.Copies);
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
            while (!rolling.IsCompleted && await pace.WaitForNextTickAsync())
            {
                fewest = Math.Min(fewest, await service.CountAnswers());
            }

            Assert.Equal(("done", 2), (StateOf(await rolling), fewest));
            Assert.Equal(names, File.ReadLines(PathOf("log")).Order());
            Assert.True(service.Launched >= 2 * HttpService.Copies);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAny(Task.WhenAll(background));
        }

        async Task<JsonNode> Roll()
        {
            await api.Post("/machines/roll", """{"machines": ["m*"], "action": "restart", "expect": "restart"}""");
            var half = await api.Until("half are done", view => view["rolls"]![0]!["done"]!.AsArray().Count >= 3);
            await cluster.Silos[leader].Kill9();
            Assert.Equal("running", StateOf(half));
            return await api.Until("the roll ends", view => StateOf(view) != "running");
        }
    }

    [Fact]
    [Trait("Promise", "roll")]
    public async Task A_roll_survives_the_loss_of_all_silos_during_an_action()
    {
        ShellScript.Write(PathOf("actions"), "patch", "echo $ACTION_MACHINE >>../log; until [ -e ../go ]; do sleep 0.1; done");
        await using var cluster = await TestCluster.Start(0, Credentials, "--machine_probation=0secs", "--action_timeout=3mins");
        var api = new MachinesApi(cluster.Master);
        foreach (var name in (string[])["m0", "m1"])
        {
            await cluster.StartAgent($"--hostname={name}", $"--actions_dir={PathOf("actions")}");
            await api.Shows(name, "actions", "patch");
        }

        await api.Post("/machines/roll", """{"machines": ["*"], "action": "patch"}""");
        await Eventually.Holds("the action runs", () => File.Exists(PathOf("log")));
        await cluster.Silo.DisposeAsync();
        Directory.CreateDirectory(PathOf("go"));
        await cluster.StartSilo();

        Assert.Equal("done", StateOf(await api.Until("the roll ends", view => StateOf(view) != "running")));
        Assert.Equal(["m0", "m1"], File.ReadLines(PathOf("log")));
    }

    [Theory, InlineData("100%", 2), InlineData("20%", 1), Trait("Category", "Long")]
    public async Task A_monitor_that_calls_every_machine_sick_takes_out_no_more_than_the_budget(string maxSick, int taken)
    {
        string[] names = ["m0", "m1", "m2", "m3"];
        ShellScript.Write(PathOf("actions"), "power", "echo $ACTION_MACHINE >>../log; exit 1");
        await using var cluster = await TestCluster.Start(
            0, Credentials, "--repair=act", "--repair_actions=power", $"--silo_actions_dir={PathOf("actions")}", "--max_machines_out=2",
            $"--repair_max_sick={maxSick}");
        foreach (var name in names)
        {
            await cluster.StartAgent($"--hostname={name}");
        }

        var api = new MachinesApi(cluster.Master);
        await api.Post("/master/observe", $"monitor=mad&level=CRITICAL&hosts={string.Join(',', names)}");
        await Task.WhenAll(names[..taken].Select(name => api.Shows(name, "state", "failed")));
        await cluster.Silo.DisposeAsync();
        await cluster.StartSilo();

        await using var framework = await TestFramework.Subscribe(cluster.Master);
        await Task.WhenAll(names[taken..].Select(name => framework.Offer(offer => offer.Hostname == name)));
        await api.Shows("m3", "detail", " allows ");
        var view = await api.Until("the silo answers", _ => true);
        Assert.Equal(taken, (int)view["machines_out"]!);
        Assert.Equal(names[..taken], File.ReadLines(PathOf("log")).Order());
        var offered = framework.Events.OfType<Frameworks.SchedulerEvent.OffersMade>().SelectMany(made => made.Offers);
        Assert.Equal(names[taken..], offered.Select(offer => offer.Hostname).Distinct().Order());
    }

    private static string? StateOf(JsonNode view) => (string?)view["rolls"]![0]!["state"];

    private string PathOf(string name) => Path.Combine(_folder.Path, name);

    /// <summary>Starts the agent again whenever it exits, as systemd would.</summary>
    private async Task Supervise(string name, string masters, CancellationToken cancel)
    {
        var port = FreePorts.Next();
        while (!cancel.IsCancellationRequested)
        {
            await using var agent = TestProgram.Start(
                "AgentHost", $"--master={masters}", $"--hostname={name}", $"--port={port}", $"--work_dir={PathOf(name)}",
                $"--actions_dir={PathOf("actions")}", "--resources=cpus:1;mem:256;disk:256", "--registration_backoff_factor=50ms");
            await File.WriteAllTextAsync(PathOf($"{name}.pid"), $"{agent.Pid}", cancel);
            using var process = System.Diagnostics.Process.GetProcessById(agent.Pid);
            await process.WaitForExitAsync(cancel);
        }
    }
}
