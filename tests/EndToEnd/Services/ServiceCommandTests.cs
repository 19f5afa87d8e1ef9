using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Services;

/// <summary><c>mesos service</c> and <c>mesos job</c>. They have their own cluster, because their framework stays registered.</summary>
public sealed class ServiceCommandTests(LocalCluster cluster) : IClassFixture<LocalCluster>
{
    private const string Sleep = "--command=exec sleep 1000";

    [Fact]
    public async Task A_service_from_flags_runs_and_a_plan_shows_the_difference()
    {
        var run = await Expect(0, "service run --name=web --instances=2", Sleep);
        Assert.Matches(@"^ADDRESS +STATE +TASK +COPY\n\S+:\d+ +running +web\.\S+ +0\n\S+:\d+ +running +web\.\S+ +1$", run.Printed);

        var plan = await Expect(0, "service plan --name=web --instances=3", Sleep);
        Assert.Equal("/web: scale\n  ~ /instances: 2 -> 3", plan.Printed);
        Assert.Matches("/web +running +2/2", (await Expect(0, "service")).Printed);
    }

    [Fact]
    public async Task Logs_takes_a_running_copy_before_the_ended_run_of_a_job_with_the_same_name()
    {
        await Expect(0, "service run --name=twin --instances=2 --cpus=0.01", "--command=echo copy; exec sleep 1000");
        await Expect(0, "job run --name=twin --cpus=0.01", "--command=echo run");

        await Eventually.Holds("the copy's log is shown", async () => (await Expect(0, "logs twin#1")).Printed == "copy");
        await Expect(0, "service stop twin");
    }

    [Fact]
    public async Task A_failing_job_is_retried_and_fails_the_command()
    {
        var run = await Expect(1, "job run --name=fails --retries=1 --retry_delay=0secs", "--command=exit $MESOS_JOB_ATTEMPT");
        Assert.Contains("run 1 failed: Command exited with status 2", run.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("job", "{id: alone, cmd: 'true', cron: '@yearly' FIELD}", "alone")]
    [InlineData("service", "{id: of, jobs: [{id: group, cmd: 'true', cron: '@yearly' FIELD}]}", "of/group")]
    public async Task Only_a_file_that_sets_enabled_ends_a_pause_by_hand(string command, string file, string job)
    {
        using var folder = new TemporaryFolder();
        Assert.False(await Apply(", enabled: false"));
        Assert.True(await Apply(""));

        await Expect(0, $"job pause {job}");
        Assert.False(await Apply(""));
        Assert.False(await Apply(", retries: 1"));
        Assert.True(await Apply(", enabled: true"));
        Assert.True(await Apply(""));

        async Task<bool> Apply(string field)
        {
            await Expect(0, $"{command} run", folder.File("job.yaml", file.Replace("FIELD", field, StringComparison.Ordinal)));
            return (bool)JsonNode.Parse((await Expect(0, $"job status {job} --json")).Printed)!["enabled"]!;
        }
    }

    [Theory]
    [InlineData("job start"), InlineData("describe"), InlineData("deployments undo"), InlineData("kill"), InlineData("undrain")]
    public async Task A_refusal_with_json_prints_its_code(string command)
    {
        var refusal = JsonNode.Parse((await Expect(1, $"{command} absent --json")).Printed)!;
        Assert.Equal("not-found", (string?)refusal["refusal"]);
        Assert.Contains("absent", (string?)refusal["message"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_invalid_field_is_reported_with_its_line()
    {
        using var folder = new TemporaryFolder();
        var run = await Expect(2, "service run", folder.File("shop.yaml", "id: shop\napps:\n- id: a\n  cmd: x\n  cpus: many\n- id: b\n"));
        Assert.Contains("shop.yaml:5: /apps(0)/cpus: must be a number", run.Errors, StringComparison.Ordinal);
        Assert.Contains("shop.yaml:6: /apps(1)/cmd: is required", run.Errors, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_service_is_scaled_promoted_rolled_back_restarted_and_stopped()
    {
        await Expect(0, "service run --name=life", Sleep);
        await Expect(0, "service scale life 2");
        var canary = await Expect(0, "service run --name=life --instances=2 --canaries=1 --json", Sleep + "0");
        Assert.Equal(3, Service(canary)["tasks"]!.AsArray().Count);
        Assert.Contains("--force", (await Expect(1, "service scale life 1")).Errors, StringComparison.Ordinal);
        Assert.Equal(2, Service(await Expect(0, "service promote life --json"))["tasks"]!.AsArray().Count);

        var before = Service(await Expect(0, "service rollback life --json"));
        Assert.Equal("exec sleep 1000", (string?)before["cmd"]);
        var restart = await Expect(0, "service restart life");
        Assert.DoesNotContain((string)before["tasks"]![0]!["id"]!, restart.Printed, StringComparison.Ordinal);
        await Expect(0, "service stop life");
        await Expect(1, "service status life");
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_broken_version_fails_the_command_each_time_and_is_rolled_back_if_there_is_a_good_one()
    {
        const string Broken = "service run --name=broken --command=false --deadline=4secs --json";
        await Expect(1, Broken);
        await Expect(1, Broken);
        await Expect(0, "service run --name=broken", Sleep);

        var update = await Expect(1, Broken);
        Assert.EndsWith("the rollback succeeded", update.Errors, StringComparison.Ordinal);
        Assert.Equal("exec sleep 1000", (string?)Service(update)["cmd"]);
    }

    [Fact, Trait("Category", "Long")]
    public async Task Volumes_are_destroyed_only_after_a_confirmation()
    {
        using var folder = new TemporaryFolder();
        await Expect(0, "service run", folder.File("db.yaml", """
            id: data/db
            cmd: exec sleep 1000
            role: db
            container: {type: MESOS, volumes: [{containerPath: data, mode: RW, persistent: {size: 8}}]}
            """));
        Assert.Contains("--destroy_volumes", (await Expect(1, "service stop data/db")).Errors, StringComparison.Ordinal);
        Assert.Contains("--destroy_volumes", (await Expect(1, "service stop data --group")).Errors, StringComparison.Ordinal);
        await Expect(0, "service stop data --group --destroy_volumes");
        await Expect(1, "service status data/db");
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_job_says_why_it_waits_and_can_be_stopped_limited_paused_and_removed()
    {
        await using var waiting = TestProgram.Start(
            "Cli", "job", "run", "--name=slow", "--resources=gpus:1", Sleep, $"--master={cluster.Master}");
        Assert.Contains("gpus", await waiting.Says("slow: waiting: "), StringComparison.Ordinal);
        await Expect(0, "job stop slow --run=1");
        Assert.Equal(1, await waiting.Exit());

        await Expect(1, "job run --name=slow --cron=@yearly --now --time_limit=1secs", Sleep);
        Assert.Matches(@"2 +failed .*time limit of 1secs\n1 +stopped", (await Expect(0, "job history slow")).Printed);
        Assert.Contains("paused", (await Expect(0, "job pause slow")).Printed, StringComparison.Ordinal);
        await Expect(0, "job stop slow");
        await Expect(1, "job status slow");
    }

    [Fact, Trait("Category", "Long")]
    public async Task Stopping_a_command_that_exits_with_0_is_no_success()
    {
        using var folder = new TemporaryFolder();
        var ready = Path.Combine(folder.Path, "ready");
        await Expect(0, "job run --name=graceful --no-wait", $"--command=trap 'exit 0' TERM; touch {ready}; sleep 1000 & wait");
        await Eventually.Holds("the command handles SIGTERM", async () => File.Exists(ready)
            && (string?)JsonNode.Parse((await Expect(0, "job history graceful --json")).Printed)![0]!["state"] == "running");

        Assert.Equal("stopped", (string?)JsonNode.Parse((await Expect(0, "job stop graceful --run=1 --json")).Printed)!["state"]);
    }

    [Fact, Trait("Category", "Long")]
    public async Task Stopping_a_service_cancels_the_deployment_of_another_only_by_force()
    {
        using var folder = new TemporaryFolder();
        await Expect(0, "service run --no-wait", folder.File("two.yaml", "[{id: one, cmd: x, cpus: 99}, {id: two, cmd: x, cpus: 99}]"));
        Assert.Contains("--force", (await Expect(1, "service stop one")).Errors, StringComparison.Ordinal);
        await Expect(0, "service stop one --force");

        await Expect(0, "service scale two 2 --no-wait");
        await Expect(0, "service stop two");
    }

    private static JsonNode Service(Answer answer) => JsonNode.Parse(answer.Printed)!["services"]![0]!;

    private async Task<Answer> Expect(int code, string words, params string[] more)
    {
        var answer = await Mesos.Run([.. words.Split(' '), .. more, $"--master={cluster.Master}"]);
        Assert.True(answer.Code == code, $"mesos {words}: {answer}");
        return answer;
    }
}
