using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.CommandLine;

[Collection(SharedLocalCluster.Name)]
public sealed class StoredBatchTests(LocalCluster cluster) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Out => Path.Combine(_folder.Path, "out");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_detached_batch_is_followed_retried_and_collected_by_other_commands()
    {
        var padding = new string('x', 100_000);
        var file = _folder.File("commands", $"""
            echo 'one $HOME' "$MESOS_JOB_INDEX" # {padding}
            # a remark

            test -e {_folder.Path}/fixed || {"{"} echo broken >&2; exit 3; {"}"}; echo four # {padding}
            echo five >> {_folder.Path}/starts # {padding}
            """);

        var name = (await Succeed("batch", "--detach", "--cpus=0.1", file)).Trim();
        Assert.Contains(
            "1 of 3 indices failed; index 4: Command exited with status 3", await Fail("job", "wait", name), StringComparison.Ordinal);
        var status = await Succeed("job", "status", name);
        Assert.Contains("1 of 3 indices failed; index 4", status, StringComparison.Ordinal);
        Assert.DoesNotContain("2 of 3 succeeded", status, StringComparison.Ordinal);
        Assert.Equal("broken", (await Succeed("job", "logs", name, "--failed", "--stderr")).Trim());
        await Fail("job", "collect", name, $"--out={Out}");
        Assert.Equal(["1 TASK_FINISHED 0", "4 TASK_FAILED 3", "5 TASK_FINISHED 0"], await Summary());

        _folder.File("fixed", "");
        await Succeed("job", "retry", name, "--failed");
        await Succeed("job", "collect", name, $"--out={Out}");

        Assert.Equal("one $HOME 1\n", await File.ReadAllTextAsync($"{Out}/0001.out"));
        Assert.Equal("four\n", await File.ReadAllTextAsync($"{Out}/0004.out"));
        Assert.Single(await File.ReadAllLinesAsync($"{_folder.Path}/starts"));
        Assert.Contains("already exists", await Fail("batch", "--detach", $"--name={name}", file), StringComparison.Ordinal);
        await Succeed("job", "stop", name);
    }

    [Fact]
    public async Task A_batch_has_a_secret_and_a_time_limit_and_removes_its_job_only_after_a_success()
    {
        await using (
            var set = await TestProgram.StartWithInput("Cli", "opened", "secret", "set", "batch-key", $"--master={cluster.Master}"))
        {
            Assert.True(await set.Exit() == 0, set.Output);
        }

        string[] flags = ["batch", "--cpus=0.1", "--secrets=KEY=batch-key", $"--out={Out}"];
        await Succeed([.. flags, "--name=with-secret", _folder.File("good", "echo $KEY")]);
        Assert.Equal("opened\n", await File.ReadAllTextAsync($"{Out}/0001.out"));
        await Fail("job", "status", "with-secret");

        await Fail([.. flags, "--name=with-limit", "--time_limit=1secs", _folder.File("slow", "sleep 600")]);
        Assert.Contains("Exceeded its time limit", await File.ReadAllTextAsync($"{Out}/summary.tsv"), StringComparison.Ordinal);
        await Succeed("job", "stop", "with-limit");
        await Succeed("secret", "remove", "batch-key");
    }

    [Fact]
    public async Task A_group_of_dependent_jobs_runs_in_order_whatever_the_order_of_its_file()
    {
        var log = Path.Combine(_folder.Path, "log");
        await Succeed("service", "run", _folder.File("etl.yaml", $$"""
            id: etl
            jobs:
            - {id: publish, cpus: 0.1, after: [clean], cmd: echo publish >> {{log}}}
            - {id: clean, cpus: 0.1, after: [extract], array: 1-2%1, cmd: echo clean $MESOS_JOB_INDEX >> {{log}}}
            - {id: extract, cpus: 0.1, cmd: echo extract $DAY >> {{log}}}
            """));

        await Succeed("job", "start", "etl/extract", "--env=DAY=monday", "--no-wait");
        await Succeed("job", "wait", "etl/publish");

        Assert.Equal(["extract monday", "clean 1", "clean 2", "publish"], await File.ReadAllLinesAsync(log));
        var usage = JsonNode.Parse(await Succeed("usage", "--json"))!["work"]!.AsArray();
        Assert.Contains("etl/clean", usage.Select(one => (string?)one!["name"]));
        await Succeed("service", "stop", "etl", "--group");
    }

    [Fact]
    public async Task A_Chronos_job_runs_and_a_failure_reaches_an_allowed_webhook_only()
    {
        var port = FreePorts.Next();
        using var listener = new HttpListener { Prefixes = { $"http://127.0.0.1:{port}/" } };
        listener.Start();
        await Succeed(
            "job", "run", _folder.File("old.json", """{"name": "Old_Job", "command": "echo migrated", "schedule": "R1//PT1H"}"""));
        Assert.Equal("migrated", (await Succeed("job", "logs", "old-job")).Trim());

        string[] failing = ["job", "run", "--name=hooked", "--command=exit 7", $"--failure_webhook=http://127.0.0.1:{port}/hook"];
        Assert.Contains("no grant for that host", await Fail(failing), StringComparison.Ordinal);
        await Succeed("queue", "allow", "*", $"--webhook_hosts=127.0.0.1:{port}");
        await Fail(failing);

        var redirected = await listener.GetContextAsync();
        redirected.Response.Redirect($"http://127.0.0.1:{port}/elsewhere");
        redirected.Response.Close();
        var repeated = await listener.GetContextAsync();
        var body = (await JsonNode.ParseAsync(repeated.Request.InputStream))!;
        repeated.Response.Close();
        Assert.Equal(
            "/hook hooked 1 Command exited with status 7", $"{repeated.Request.RawUrl} {body["jobId"]} {body["runId"]} {body["message"]}");
        await Succeed("job", "stop", "hooked");
        await Succeed("job", "stop", "old-job");
        await Succeed("queue", "revoke", "*");
    }

    private async Task<IEnumerable<string>> Summary() =>
        (await File.ReadAllLinesAsync($"{Out}/summary.tsv")).Skip(1).Select(row => string.Join(' ', row.Split('\t')[..3]));

    private async Task<string> Succeed(params string[] arguments)
    {
        var answer = await Mesos.Run([.. arguments, $"--master={cluster.Master}"]);
        Assert.True(answer.Code == 0, answer.ToString());
        return answer.Printed;
    }

    private async Task<string> Fail(params string[] arguments)
    {
        var answer = await Mesos.Run([.. arguments, $"--master={cluster.Master}"]);
        Assert.True(answer.Code == 1, answer.ToString());
        return answer.Errors;
    }
}
