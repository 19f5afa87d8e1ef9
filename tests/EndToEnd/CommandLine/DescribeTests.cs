using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.CommandLine;

/// <summary>How the command line and <c>/explain</c> say why work does not run.</summary>
[Collection(SharedLocalCluster.Name)]
public sealed class DescribeTests(LocalCluster cluster)
{
    private string Master => $"--master={cluster.Master}";

    [Fact]
    public async Task A_failed_task_and_its_agent_are_described_and_the_list_fits_a_terminal()
    {
        await using var framework = await Subscribe("described");
        await framework.Launch(TestFramework.Command("broken-7q", "exit 3") with { Name = new string('n', 200) });
        await framework.Reaches("broken-7q", TaskState.Failed);

        await Prints(@"(?s)framework: +described .*The task has ended as TASK_FAILED: .*3", "describe", "ken-7q", Master);
        var task = JsonNode.Parse((await Mesos.Run("describe", "task", "described/broken", Master, "--json")).Printed)!["task"]!;
        await Prints("(?s)resources: .*cpus:8.*The agent takes new tasks", "describe", (string)task["slave_id"]!, Master);
        await Prints($"(?m)^{task["slave_id"]} +127.0.0.1 ", "agents", Master);

        await using var terminal = TestShell.Start(
            "NO_COLOR=1 TERM=dumb script --quiet --return --log-out /dev/null --command \"$1\"",
            $"stty cols 100; exec dotnet '{TestProgram.PathOf("Cli")}' tasks --all --framework={task["framework_id"]} {Master}");
        var lines = (await Mesos.End(terminal)).Printed.Split('\n');
        Assert.Matches(@"^broken-7q +n+…n+ +described +127.0.0.1 +failed +- +\d+[sm]$", lines[1]);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 100));
    }

    [Fact]
    public async Task An_offer_that_is_held_is_explained_with_its_framework()
    {
        await using var holder = await Subscribe("hoarder");
        using var http = new HttpClient { BaseAddress = new($"http://{cluster.Master}") };

        await Eventually.Holds("the holder is named", async () => Regex.IsMatch(
            await http.GetStringAsync("explain?resources=cpus:1"), "2 agents are in an offer that framework .*hoarder"));
        var asHolder = $"explain?resources=cpus:1&framework={holder.Scheduler.FrameworkId}";
        await Eventually.Holds("its own offers are no obstacle", async () =>
            (int)JsonNode.Parse(await http.GetStringAsync(asHolder))!["fitting"]! > 0);
    }

    [Theory]
    [InlineData("", "subject is missing"), InlineData("resources=cpus:x", "cpus:x"), InlineData("resources=cpus:1&rol=a", "'rol'")]
    [InlineData("resources=cpus:1&checkpoint=2", "true or false"), InlineData("service=a&job=b", "'service'")]
    [InlineData("resources=cpus(a):1", "without roles"), InlineData("agent=none", "no agent 'none'", HttpStatusCode.NotFound)]
    public async Task A_bad_question_is_refused_by_name(string query, string message, HttpStatusCode status = HttpStatusCode.BadRequest)
    {
        using var http = new HttpClient();
        using var answer = await http.GetAsync($"http://{cluster.Master}/explain?{query}");
        Assert.Equal(status, answer.StatusCode);
        Assert.Contains(message, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_release_neither_offers_nor_runs_the_commands_that_it_lacks()
    {
        using var home = new TemporaryFolder();
        home.File("VERSION", "mesos-orleans 0.1.0");
        await using var shell = TestShell.Start(
            "export MESOS_HOME=$1; dotnet \"$2\" help; dotnet \"$2\" completion words -- ''; dotnet \"$2\" fuzz",
            home.Path, TestProgram.PathOf("Cli"));

        var (code, printed, errors) = await Mesos.End(shell);
        Assert.Equal(2, Regex.Count(printed, @"(?m)^ *describe\b"));
        Assert.DoesNotMatch(@"(?m)^ *(bench|sim|fuzz)\b", printed);
        Assert.Equal((2, "mesos: 'fuzz' is not part of a release"), (code, errors.Split(';')[0]));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Commands_services_and_jobs_that_wait_get_the_same_explanation()
    {
        await using var own = await LocalCluster.Start();
        var master = $"--master={own.Master}";
        using var folder = new TemporaryFolder();
        await using (var execute = TestProgram.Start("Cli", "execute", master, "--name=g", "--command=true", "--resources=cpus:1;gpus:1"))
        await using (var batch = TestProgram.Start("Cli", "batch", master, "--cpus=9", $"--out={folder.Path}", folder.File("all", "true")))
        {
            await execute.Says("waiting: no agent fits: 2 agents have no gpus");
            await batch.Says("waiting: no agent fits: 2 agents have less than 9 cpus");
            execute.Signal("TERM");
            batch.Signal("TERM");
            await Task.WhenAll(execute.Exit(), batch.Exit());
        }

        await Do("service", "run", "--name=web", "--command=exec sleep 600", "--instances=2", "--constraints=hostname:UNIQUE", "--no-wait");
        await Prints("2 agents are ruled out by the constraint hostname:UNIQUE", "describe", "web", master);

        await Do("quota", "set", "ads", "--limit=cpus:1");
        await Do("job", "run", "--name=web", "--command=true", "--role=ads", "--resources=cpus:2;mem:64", "--no-wait");
        await Prints("quota leaves role 'ads' less than 2 cpus", "describe", "job", "web", master);
        Assert.Contains("both a service and a job", (await Mesos.Run("describe", "web", master)).Errors, StringComparison.Ordinal);

        await Do("drain", "127.0.0.1", "--no-wait");
        await Prints("2 agents are out for maintenance", "describe", "job", "web", master);

        async Task Do(params string[] arguments)
        {
            var answer = await Mesos.Run([.. arguments, master]);
            Assert.True(answer.Code == 0, answer.Errors);
        }
    }

    private Task<TestFramework> Subscribe(string name) =>
        TestFramework.Subscribe(cluster.Master, new FrameworkInfo { Name = name }, new SchedulerOptions { TeardownOnDispose = true });

    private static Task Prints(string pattern, params string[] arguments) =>
        Eventually.Holds($"mesos prints {pattern}", async () => Regex.IsMatch((await Mesos.Run(arguments)).Printed, pattern));
}
