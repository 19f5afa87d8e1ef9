using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Services;

public sealed class QueueTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private string _master = "";

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Promise", "array failover")]
    public Task An_array_runs_each_index_once_through_killed_silos() => RunArrayThroughKills(600);

    [Fact, Trait("Category", "Long")]
    public Task An_array_of_20000_runs_each_index_once_through_killed_silos() => RunArrayThroughKills(20_000);

    [Fact]
    [Trait("Promise", "preemption")]
    public async Task Freed_room_reaches_the_preemptor_across_a_restart_although_another_framework_waits()
    {
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=200ms");
        await cluster.StartAgent("--resources=cpus:2;mem:512");
        _master = $"--master={cluster.Master}";
        var log = _folder.File("log", "");
        await Succeed("job", "run", "--no-wait", _folder.File("low.yaml", $$"""
            id: low
            array: 1-2
            priority: -1
            preemptible: true
            taskKillGracePeriodSeconds: 600
            cmd: |
              trap 'echo term >> {{log}}; until [ -e {{Gate("")}}$MESOS_JOB_INDEX ]; do sleep 0.1; done; exit 1' TERM
              echo low >> {{log}}
              until [ -e {{Gate("end")}} ]; do sleep 0.1; done
            """));
        await Logged("low", 2);
        await using var other =
            TestProgram.Start("Cli", "batch", _master, $"--out={_folder.Path}", _folder.File("lines", $"echo other >> {log}"));
        await Succeed("job", "run", "--no-wait", "--name=urgent", "--cpus=2", $"--command=echo urgent >> {log}");
        await Logged("term", 2);
        Assert.Contains("preempts 2 tasks", await Succeed("queue"), StringComparison.Ordinal);

        _folder.File("gate-1", "");
        await Eventually.Holds("one victim has ended", async () => (await Run("low"))["array"]!["running"]!.GetValue<int>() == 1);
        await cluster.Silo.Kill9();
        await cluster.StartSilo();
        await Eventually.Holds("the other framework is back", async () =>
            (await cluster.Get("/master/state.json"))["frameworks"]!.AsArray().Count(one => (bool)one!["active"]!) == 2);
        _folder.File("gate-2", "");
        await Succeed("job", "wait", "urgent");

        Assert.Equal(["low", "low", "term", "term", "urgent"], (await File.ReadAllLinesAsync(log)).Take(5));
        _folder.File("gate-end", "");
        await Succeed("job", "wait", "low");
        Assert.True(await other.Exit() == 0, other.Output);
        var state = await cluster.Get("/master/state.json");
        var victim = state["frameworks"]!.AsArray().SelectMany(one => one!["completed_tasks"]!.AsArray())
            .First(task => ((string)task!["id"]!).EndsWith("-2._job.1", StringComparison.Ordinal))!;
        Assert.Contains("Preempted for job urgent", await Succeed("describe", (string)victim["id"]!), StringComparison.Ordinal);

        Task Logged(string word, int count) =>
            Eventually.Holds($"{count} times {word}", () => File.ReadLines(log).Count(line => line == word) == count);
    }

    [Fact]
    public async Task A_large_job_starts_among_small_ones_and_an_attached_batch_outlasts_a_sleep()
    {
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=200ms");
        await cluster.StartAgent("--resources=cpus:2.5;mem:512");
        _master = $"--master={cluster.Master}";
        var starts = _folder.File("starts", "");
        var line = $"echo >> {starts}; until [ -e {Gate("end")} ]; do sleep 0.2; done";
        await using var batch =
            TestProgram.Start("Cli", "batch", _master, "--cpus=0.5", $"--out={_folder.Path}", _folder.File("lines", line));
        await Eventually.Holds("the line runs", () => File.ReadAllLines(starts).Length == 1);
        batch.Signal("STOP");
        try
        {
            // The masters have given the sleeper's connection up, and with it its offers.
            await Eventually.Holds("the batch is disconnected", async () => (await Batch())["active"]!.GetValue<bool>() == false);
            Assert.Equal(3600, (double)(await Batch())["failover_timeout"]!);
            await Succeed("job", "run", "--no-wait", "--name=small", "--array=1-100000", "--command=sleep 0.$((MESOS_JOB_INDEX % 7 + 2))");
            await Eventually.Holds("the small tasks run", async () => (int?)(await Run("small"))["array"]?["succeeded"] > 2);
            await Succeed("job", "run", "--name=large", "--cpus=2", "--command=true");
            await Succeed("job", "stop", "small");
        }
        finally
        {
            batch.Signal("CONT");
        }

        _folder.File("gate-end", "");
        Assert.True(await batch.Exit() == 0, batch.Output);
        Assert.Single(await File.ReadAllLinesAsync(starts));

        async Task<JsonNode> Batch() =>
            (await cluster.Get("/master/state.json"))["frameworks"]!.AsArray().Single(one => (string?)one!["name"] == "batch")!;
    }

    private string Gate(string name) => Path.Combine(_folder.Path, $"gate-{name}");

    private async Task RunArrayThroughKills(int count)
    {
        await using var cluster = await TestSilos.Start(2, 1, "--allocation_interval=200ms");
        _master = $"--master={cluster.Masters}";
        var starts = _folder.File("starts", "");

        // Each third waits for a kill, so that both kills fall into the run.
        var command =
            $"echo $MESOS_JOB_INDEX >> {starts}; until [ -e {Gate("")}$(((MESOS_JOB_INDEX - 1) * 3 / {count})) ]; do sleep 0.2; done";
        _folder.File("gate-0", "");
        await Succeed("job", "run", "--no-wait", "--name=sweep", $"--array=1-{count}%40", "--cpus=0.01", "--mem=8", $"--command={command}");
        for (var third = 0; third < 2; third++)
        {
            await Reaches((count * third / 3) + (count / 6));
            await cluster.StartThoseThatEnded();
            await cluster.Silos[await cluster.LeaderSeenBy(0)].Kill9();
            _folder.File($"gate-{third + 1}", "");
        }

        await Reaches(count);
        await Succeed("job", "wait", "sweep");
        Assert.Equal(Enumerable.Range(1, count), File.ReadLines(starts).Select(int.Parse).Order());
        await Succeed("job", "stop", "sweep");

        async Task Reaches(int lines)
        {
            while (File.ReadAllLines(starts).Length is var seen && seen < lines)
            {
                await Eventually.Holds($"more than {seen} indices start", () => File.ReadAllLines(starts).Length > seen);
            }
        }
    }

    private async Task<JsonNode> Run(string job) => JsonNode.Parse(await Succeed("job", "history", job, "--json"))![0]!;

    private async Task<string> Succeed(params string[] arguments)
    {
        var answer = await Mesos.Run([.. arguments, _master]);
        Assert.True(answer.Code == 0, answer.ToString());
        return answer.Printed;
    }
}
