using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Services;

public sealed class JobFailoverTests
{
    [Fact]
    [Trait("Promise", "job failover")]
    public async Task Killing_each_silo_in_turn_repeats_no_run_and_commands_keep_following()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = await TestSilos.Start(2, 1, "--allocation_interval=200ms");
        var (ticks, starts, gate) = (folder.File("ticks", ""), folder.File("starts", ""), Path.Combine(folder.Path, "gate"));
        var master = $"--master={cluster.Masters}";
        string[] small = ["--resources=cpus:0.1;mem:32", master];
        await Succeed(["job", "run", "--name=tick", "--cron=* * * * * *", $"--command=echo $MESOS_JOB_PLANNED_AT >> {ticks}", .. small]);
        await using var job = TestProgram.Start(
            "Cli", ["job", "run", "--name=once", $"--command=echo >> {starts}; until [ -e {gate} ]; do sleep 0.2; done", .. small]);
        await using var service = TestProgram.Start("Cli", "service", "run", master, folder.File("gated.yaml", $"""
            id: gated
            cmd: exec sleep 1000
            cpus: 0.1
            healthChecks:
            - protocol: COMMAND
              delaySeconds: 0
              intervalSeconds: 1
              command:
                value: test -e {gate}
            """));
        await job.Says("run 1 running");
        await service.Says("1 starting");

        for (var silo = 0; silo < 2; silo++)
        {
            await cluster.StartThoseThatEnded();
            await cluster.Silos[silo].Kill9();
            var before = (await File.ReadAllLinesAsync(ticks)).Length;
            await Eventually.Holds("the schedule goes on", () => File.ReadAllLines(ticks).Length >= before + 3);
        }

        folder.File("gate", "");
        Assert.True(await job.Exit() == 0, job.Output);
        Assert.True(await service.Exit() == 0, service.Output);
        Assert.Equal(0, (int)(await Succeed("job", "stop", "tick", master))["failureCount"]!);
        Assert.Distinct(await File.ReadAllLinesAsync(ticks));
        Assert.Single(await File.ReadAllLinesAsync(starts));
        await Succeed("service", "stop", "gated", master);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_restored_backup_has_the_job_with_its_history_and_can_run_it()
    {
        await using var cluster = await TestCluster.Start();
        var (master, work, backup) = ($"--master={cluster.Master}", $"{cluster.Folder}/silo", $"{cluster.Folder}/backup");
        await Succeed("job", "run", "--name=kept", "--command=true", master);
        Assert.Equal(0, (await Mesos.Run("backup", backup, $"--work_dir={work}")).Code);

        await cluster.Silo.Kill9();
        Directory.Delete(work, recursive: true);
        Assert.Equal(0, (await Mesos.Run("restore", backup, $"--work_dir={work}")).Code);
        await cluster.StartSilo();
        await Eventually.Holds("the job is back", async () => (await Mesos.Run("job", "status", "kept", master)).Code == 0);

        await Succeed("job", "start", "kept", master);
        Assert.Equal([2, 1], (await Succeed("job", "history", "kept", master)).AsArray().Select(run => (int)run!["id"]!));
    }

    private static async Task<JsonNode> Succeed(params string[] arguments)
    {
        var answer = await Mesos.Run([.. arguments, "--json"]);
        Assert.True(answer.Code == 0, answer.ToString());
        return JsonNode.Parse(answer.Printed)!;
    }
}
