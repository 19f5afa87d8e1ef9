using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>Agents whose containers a program in Python runs, which knows the protocol from its description alone.</summary>
public sealed class ExternalContainerizerTests
{
    private static readonly FrameworkInfo Checkpointing = new() { Name = "test", Checkpoint = true };

    /// <summary>Mesos 0.19 <c>external_containerizer_test.cpp:125</c>.</summary>
    [Fact]
    public async Task A_task_runs_is_measured_and_ends_when_it_is_killed()
    {
        await using var tasks = new MarkedTasks();
        await using var cluster = await TestCluster.Start(0);
        var agent = await cluster.StartAgent(Flags(cluster));
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        await framework.Launch(TestFramework.Command("t", tasks.Sleep()));
        await framework.Reaches("t", TaskState.Running);

        JsonNode? statistics = null;
        await Eventually.Holds("the program tells what it uses", async () =>
        {
            var usage = await Usage(agent);
            statistics = usage.Count == 1 ? usage[0]!["statistics"] : null;
            return statistics is not null;
        });
        Assert.True((double)statistics!["mem_rss_bytes"]! > 0);
        Assert.Equal(2.5, (double)statistics["cpus_limit"]!);

        framework.Scheduler.Kill(new TaskId("t"));
        Assert.Equal(TaskState.Killed, (await framework.Reaches("t", TaskState.Killed)).State);
        Assert.Equal([TaskState.Running, TaskState.Killed], framework.StatusesOf("t").Select(status => status.State));
        Assert.Empty(tasks.All);
    }

    [Fact, Trait("Category", "Long")]
    public async Task The_executor_of_Mesos_runs_the_command_in_the_container_and_tells_how_it_fares()
    {
        await using var tasks = new MarkedTasks();
        await using var cluster = await TestCluster.Start(0);
        await cluster.StartAgent(Flags(cluster, "--run=executor"));
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        await framework.Launch(
            TestFramework.Command("fails", "echo $MESOS_EXECUTOR_ID; exit 3"), TestFramework.Command("long", tasks.Sleep()), TestFramework.Command("well", "true"));

        var end = await framework.Reaches("fails", TaskState.Failed);
        Assert.Equal((TaskState.Failed, "Command exited with status 3", TaskStatusSource.Executor), (end.State, end.Message, end.Source));
        Assert.Equal("fails\n", Outputs(cluster, "fails"));
        Assert.Equal(TaskState.Finished, (await framework.Reaches("well", TaskState.Finished)).State);
        await framework.Reaches("long", TaskState.Running);
        await Eventually.Holds("its executor runs the command", () => tasks.Count > 0);
        framework.Scheduler.Kill(new TaskId("long"));
        var killed = await framework.Reaches("long", TaskState.Killed);
        Assert.Equal((TaskState.Killed, "Command terminated with signal Terminated"), (killed.State, killed.Message));
        await Eventually.Holds("nothing of it is left", () => tasks.All.Count == 0);
    }

    [Fact]
    public async Task The_executor_works_with_the_variables_of_0_19_and_one_that_cannot_report_fails_its_task()
    {
        await using var cluster = await TestCluster.Start(0);
        await cluster.StartAgent(Flags(cluster, "--run=old"));
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        var go = Path.Combine(cluster.Folder, "go");
        await framework.Launch(
            TestFramework.Command("fails", $"while [ -d {cluster.Folder} -a ! -e {go} ]; do sleep 0.05; done; exit 3"),
            TestFramework.Command("refused", "true"));

        var refused = await framework.Reaches("refused", TaskState.Failed);
        Assert.Equal((TaskState.Failed, TaskStatusReason.ExecutorTerminated), (refused.State, refused.Reason));
        Assert.Contains("The agent answers 401", refused.Message, StringComparison.Ordinal);
        await File.WriteAllTextAsync(go, "", TestContext.Current.CancellationToken);
        Assert.Equal("Command exited with status 3", (await framework.Reaches("fails", TaskState.Failed)).Message);
    }

    [Fact]
    [Trait("Invariant", "10 what is shown is true")]
    public async Task Status_0_does_not_finish_a_task_whose_executor_never_started()
    {
        await using var cluster = await TestCluster.Start(0);
        await cluster.StartAgent([.. Flags(cluster, "--run=absent"), "--containerizer_starts_executor"]);
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        var named = new CommandInfo { Value = "/bin/sh", Shell = false, Arguments = ["named", "-c", "test $0 = named"] };
        await framework.Launch(
            TestFramework.Command("loud", "true"), TestFramework.Command("quiet", "true"),
            TestFramework.Command("well", "") with { Command = named });

        Assert.EndsWith("mesos-executor: not found", (await framework.Reaches("loud", TaskState.Failed)).Message, StringComparison.Ordinal);
        Assert.Equal(TaskState.Failed, (await framework.Reaches("quiet", TaskState.Failed)).State);
        Assert.Equal(TaskState.Finished, (await framework.Reaches("well", TaskState.Finished)).State);
    }

    /// <summary>Rule 15.5.</summary>
    [Fact, Trait("Category", "Long")]
    public async Task The_executor_of_Mesos_runs_other_words_in_place_of_the_command()
    {
        await using var cluster = await TestCluster.Start(0);
        await cluster.StartAgent(Flags(cluster, "--run=override"));
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        await framework.Launch(TestFramework.Command("instead", "true"));
        Assert.Equal("Command exited with status 7", (await framework.Reaches("instead", TaskState.Failed)).Message);
        Assert.Equal("instead\n", Outputs(cluster, "instead"));
    }

    [Fact, Trait("Invariant", "6 no orphan"), Trait("Invariant", "5 no lost word"), Trait("Category", "Long")]
    public async Task After_a_restart_of_the_agent_what_the_program_knows_goes_on_and_what_it_does_not_is_lost()
    {
        await using var tasks = new MarkedTasks();
        await using var cluster = await TestCluster.Start(0);
        var flags = Flags(cluster);
        await cluster.StartAgent(flags);
        await using var framework = await TestFramework.Subscribe(cluster.Master, Checkpointing);
        await using var forgetful = await TestFramework.Subscribe(cluster.Master);
        var go = Path.Combine(cluster.Folder, "go");
        await framework.Launch(
            TestFramework.Command("stays", $"while [ ! -e {go} ]; do sleep 0.05; done; exit 4; echo {tasks.Mark}"), TestFramework.Command("gone", tasks.Sleep()));
        await forgetful.Launch(TestFramework.Command("orphan", tasks.Sleep()));
        await framework.Reaches("stays", TaskState.Running);
        await framework.Reaches("gone", TaskState.Running);
        await forgetful.Reaches("orphan", TaskState.Running);
        await Eventually.Holds("each is waited for", () => Calls(cluster, "wait") == 3);

        await cluster.Agents[0].Kill9();
        var gone = Path.GetFileName(Directory.ResolveLinkTarget(Latest(cluster, "gone"), returnFinalTarget: true)!.FullName);
        File.Delete(Path.Combine(State(cluster), $"{gone}.pid"));
        await cluster.RestartAgent(0, flags);

        Assert.Equal(TaskState.Lost, (await framework.Reaches("gone", TaskState.Lost)).State);
        Assert.Equal(TaskState.Lost, (await forgetful.Reaches("orphan", TaskState.Lost)).State);
        await Eventually.Holds("only the one that stays runs", () => tasks.Count == 1);
        Assert.Single(TaskProcesses.With(State(cluster)), pid => CommandLine(pid).EndsWith("wait", StringComparison.Ordinal) && !CommandLine(pid).StartsWith("sh", StringComparison.Ordinal));
        await File.WriteAllTextAsync(go, "", TestContext.Current.CancellationToken);
        var end = await framework.Reaches("stays", TaskState.Failed);
        Assert.Equal("Command exited with status 4", end.Message);
        Assert.Equal([TaskState.Running, TaskState.Failed], framework.StatusesOf("stays").Select(status => status.State));
        await Eventually.Holds("nothing is left", () => tasks.All.Count == 0);
    }

    [Fact]
    public async Task A_task_whose_container_cannot_be_started_fails_with_the_reason_and_its_resources_are_free()
    {
        await using var cluster = await TestCluster.Start(0);
        await cluster.StartAgent(Flags(cluster, "--fault=launch:status"));
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        await framework.Launch(TestFramework.Command("t", "true", "cpus:8;mem:8192"));

        var end = await framework.Reaches("t", TaskState.Failed);
        Assert.Equal("The task could not be started: the containerizer's 'launch' exited with status 3: the engine is on fire", end.Message);
        // All of the machine again.
        await framework.Launch(TestFramework.Command("next", "true", "cpus:8;mem:8192"));
        await framework.Reaches("next", TaskState.Failed);
    }

    /// <summary>More than what the agent does at a time elsewhere: 16 of its own containers, and the pool's threads.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task Launches_that_hang_delay_no_other_and_can_be_killed()
    {
        const int hung = 24;
        await using var cluster = await TestCluster.Start(0);
        await cluster.StartAgent([.. Flags(cluster, $"--fault=launch:hang:{hung}"), "--executor_registration_timeout=1hrs", "--resources=cpus:32;mem:32000;disk:32000"]);
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        string[] stuck = [.. Enumerable.Range(0, hung).Select(i => $"stuck-{i}")];
        await framework.Launch([.. stuck.Select(id => TestFramework.Command(id, "true", "cpus:1;mem:32"))]);
        await Eventually.Holds("all of them hang", () => Calls(cluster, "launch") == hung);

        await framework.Launch(TestFramework.Command("well", "true", "cpus:1;mem:32"));

        await framework.Reaches("well", TaskState.Finished);
        Assert.All(stuck, id => Assert.Empty(framework.StatusesOf(id)));
        foreach (var id in stuck) framework.Scheduler.Kill(new TaskId(id));
        foreach (var id in stuck) await framework.Reaches(id, TaskState.Killed);
        await Eventually.Holds("nothing of them runs", () => TaskProcesses.With(State(cluster)).All(pid => pid == cluster.Agents[0].Pid));
    }

    [Fact]
    public async Task An_agent_whose_program_is_missing_says_so_and_does_not_start()
    {
        await using var cluster = await TestCluster.Start(0);
        await using var agent = cluster.StartAgentUnawaited(Path.Combine(cluster.Folder, "agent"), "--isolation=external", "--containerizer_path=/no/such/program");

        Assert.Equal(1, await agent.Exit());
        Assert.Contains("cannot recover: the containerizer program was not found ('recover' exited with status 127)", agent.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_fetcher_of_Mesos_brings_what_its_variables_name()
    {
        using var folder = new TemporaryFolder();
        var file = folder.File("it.txt", "fetched");
        var sandbox = Directory.CreateDirectory(Path.Combine(folder.Path, "sandbox")).FullName;

        var (code, errors) = await Fetch(("MESOS_EXECUTOR_URIS", $"{file}+1N"), ("MESOS_WORK_DIRECTORY", sandbox));
        Assert.Equal((0, ""), (code, errors));
        Assert.Equal("fetched", await File.ReadAllTextAsync(Path.Combine(sandbox, "it.txt"), TestContext.Current.CancellationToken));
        Directory.CreateDirectory(folder.Path + "/home");
        await File.WriteAllTextAsync(folder.Path + "/home/relative.txt", "found", TestContext.Current.CancellationToken);
        (code, errors) = await Fetch(("MESOS_EXECUTOR_URIS", "relative.txt+0N"), ("MESOS_WORK_DIRECTORY", sandbox), ("MESOS_FRAMEWORKS_HOME", folder.Path + "/home"), ("MESOS_USER", "nobody"));
        Assert.Equal((0, ""), (code, errors));
        Assert.Equal("found", await File.ReadAllTextAsync(Path.Combine(sandbox, "relative.txt"), TestContext.Current.CancellationToken));
        Assert.Equal("nobody nobody", await OwnersOf(sandbox, Path.Combine(sandbox, "relative.txt")));
        (code, errors) = await Fetch(("MESOS_EXECUTOR_URIS", "/no/such/file+0X"), ("MESOS_WORK_DIRECTORY", sandbox));
        Assert.Equal(1, code);
        Assert.StartsWith("mesos-fetcher: Failed to fetch '/no/such/file'", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fetcher_processes_share_the_cache_and_honour_output_file()
    {
        using var folder = new TemporaryFolder();
        foreach (var content in (string[])["first", "second"])
        {
            var file = folder.File("a b", content);
            var sandbox = Directory.CreateDirectory(Path.Combine(folder.Path, content)).FullName;

            var result = await Fetch(
                ("MESOS_FETCHER_URIS", $$"""{"uris": [{"value": "{{file}}", "cache": true, "output_file": "d/f"}]}"""),
                ("MESOS_FETCHER_CACHE_PATH", folder.Path + "/cache"), ("MESOS_FETCHER_CACHE_BYTES", "100"),
                ("MESOS_WORK_DIRECTORY", sandbox));

            Assert.Equal((0, ""), result);
            Assert.Equal("first", await File.ReadAllTextAsync(sandbox + "/d/f", TestContext.Current.CancellationToken));
        }
    }

    private static string[] Flags(TestCluster cluster, string options = "") =>
    [
        "--containerizers=external,mesos", "--default_container_image=docker:///none",
        $"--containerizer_path=exec python3 {Path.Combine(Repository.Root, "tests/Unit/AgentHost/Containerizers/External/containerizer.py")} --state={State(cluster)} {options}",
    ];

    private static string State(TestCluster cluster) => Directory.CreateDirectory(Path.Combine(cluster.Folder, "containers")).FullName;

    private static int Calls(TestCluster cluster, string command)
    {
        using var file = new StreamReader(new FileStream(Path.Combine(State(cluster), "calls"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return file.ReadToEnd().Split('\n').Count(line => line.Contains($"\"command\": \"{command}\"", StringComparison.Ordinal));
    }

    private static async Task<JsonArray> Usage(TestProgram agent)
    {
        using var http = new HttpClient();
        var address = (await agent.Line("agent ready: ")).Trim();
        return JsonNode.Parse(await http.GetStringAsync(new Uri($"{address}/monitor/statistics.json")))!.AsArray();
    }

    private static string Latest(TestCluster cluster, string executor) =>
        Directory.EnumerateDirectories(cluster.Folder, "latest", SearchOption.AllDirectories)
            .Single(link => link.Contains($"/executors/{executor}/runs/", StringComparison.Ordinal) && !link.Contains("/meta/", StringComparison.Ordinal));

    private static string Outputs(TestCluster cluster, string executor) => File.ReadAllText(Path.Combine(Latest(cluster, executor), "stdout"));

    private static string CommandLine(int pid) => File.ReadAllText($"/proc/{pid}/cmdline").Replace('\0', ' ').Trim();

    private static async Task<string> OwnersOf(params string[] files)
    {
        var start = new System.Diagnostics.ProcessStartInfo("stat", ["-c", "%U", .. files]) { RedirectStandardOutput = true };
        using var process = System.Diagnostics.Process.Start(start)!;
        return (await process.StandardOutput.ReadToEndAsync()).Trim().Replace('\n', ' ');
    }

    private static async Task<(int Code, string Errors)> Fetch(params (string Name, string Value)[] variables)
    {
        var start = new System.Diagnostics.ProcessStartInfo(Path.Combine(Path.GetDirectoryName(TestProgram.PathOf("AgentHost"))!, "libexec/mesos-fetcher")) { RedirectStandardError = true };
        foreach (var (name, value) in variables) start.Environment[name] = value;
        using var process = System.Diagnostics.Process.Start(start)!;
        var errors = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, errors);
    }
}
