using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Startup;

/// <summary>Real processes that are started with flags of Mesos 1.11.</summary>
public sealed class MesosSettingsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_agent_advertises_its_address_and_gives_tasks_the_configured_variables_and_history_is_limited()
    {
        TestProgram.Variables.Value = new Dictionary<string, string> { ["PRIVATE"] = "leaked" };
        await using var silo = Silo("--max_completed_frameworks=1", "--max_completed_tasks_per_framework=2");
        var (master, port) = (await silo.Line("silo ready: http://"), FreePorts.Next());
        await using var agent = Agent(
            master, "--advertise_ip=127.0.0.2", $"--advertise_port={port}", "--no-hostname_lookup", "--logbufsecs=0",
            $"--log_dir={_folder.Path}/log", """--executor_environment_variables={"APP": "given"}""");
        var local = await agent.Line("agent ready: http://");

        foreach (var name in new[] { "first", "second" })
        {
            await using var framework = await TestFramework.Subscribe(master, new FrameworkInfo { Name = name });
            string[] ids = [$"{name}1", $"{name}2", $"{name}3"];
            await framework.Launch(ids.Select(id => TestFramework.Command(id, "echo $APP $PRIVATE $MESOS_SLAVE_PID | cat")));
            await framework.End(ids);
            Assert.Equal($"given slave(1)@{local}\n", Output(ids[0]));
            Assert.Equal(2, (await State(master))["frameworks"]![0]!["completed_tasks"]!.AsArray().Count);
            await framework.Scheduler.Teardown();
            await Eventually.Holds("the framework has ended", async () => (await State(master))["frameworks"]!.AsArray().Count == 0);
        }

        var state = await State(master);
        var (ended, slave) = (Assert.Single(state["completed_frameworks"]!.AsArray())!, state["slaves"]![0]!);
        Assert.Equal("second 2", $"{ended["name"]} {ended["completed_tasks"]!.AsArray().Count}");
        Assert.Equal($"127.0.0.2 slave(1)@127.0.0.2:{port}", $"{slave["hostname"]} {slave["pid"]}");
        Assert.Single(File.ReadLines(Directory.GetFiles($"{_folder.Path}/log")[0]), line => line.Contains("--logbufsecs has no effect"));
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_silo_leads_under_an_address_that_it_does_not_listen_on()
    {
        var port = FreePorts.Next();
        await using var silo = Silo("--advertise_ip=127.0.0.2", $"--advertise_port={port}", "--no-hostname_lookup");

        var state = await State(await silo.Line("silo ready: http://"));

        Assert.Equal($"127.0.0.2 master@127.0.0.2:{port}", $"{state["hostname"]} {state["leader"]}");
    }

    [Fact, Trait("Category", "Long")]
    public async Task History_can_be_longer_than_the_default()
    {
        await using var silo = Silo("--max_completed_frameworks=51", "--max_completed_tasks_per_framework=1001");
        var master = await silo.Line("silo ready: http://");
        await using var agent = Agent(master, "--resources=cpus:200;mem:20000");
        for (var left = 51; left >= 0; left--)
        {
            await using var framework = await TestFramework.Subscribe(master);
            var ids = Enumerable.Range(0, left == 0 ? 1002 : 0).Select(i => $"t{i}").ToList();
            await framework.Launch(ids.Select(id => TestFramework.Command(id, "true")));
            await framework.End(ids);
            await framework.Scheduler.Teardown();
        }

        await Eventually.Holds("all frameworks have ended", async () => (await State(master))["frameworks"]!.AsArray().Count == 0);
        var ended = (await State(master))["completed_frameworks"]!.AsArray();
        Assert.Equal((51, 1001), (ended.Count, ended.Max(one => one!["completed_tasks"]!.AsArray().Count)));
    }

    [Fact, Trait("Category", "Long")]
    public async Task Docker_needs_no_containerizer_path_and_follows_the_docker_flags()
    {
        await using var engine = new DockerEngine();
        await engine.InitializeAsync();
        await using var silo = Silo();
        var master = await silo.Line("silo ready: http://");
        string[] flags = ["--containerizers=docker,mesos", $"--docker_socket={engine.Socket}", "--docker_stop_timeout=1mins"];
        await using var framework = await TestFramework.Subscribe(master, new FrameworkInfo { Name = "docker", Checkpoint = true });

        // The login is not base64, so the pull fails before it asks the registry.
        var registry = $"127.0.0.1:{FreePorts.Next()}";
        var logins = $$"""--docker_config={ "auths": { "{{registry}}": { "auth": "!" } } }""";
        await using (var agent = Agent(master, [.. flags, "--docker_remove_delay=1hrs", logins]))
        {
            await framework.Launch(
                TestFramework.Command("plain", "true"), InImage("private", "true", $"{registry}/app"),
                InImage("slow", "trap 'sleep 6; echo stopped; exit' TERM; echo started; sleep 1000 & wait"));
            Assert.Equal(TaskState.Finished, (await framework.Reaches("plain", TaskState.Finished)).State);
            Assert.Contains("docker_config.json: expected credentials", (await framework.Reaches("private", TaskState.Failed)).Message);
            await framework.Reaches("slow", TaskState.Running);
            await Eventually.Holds("the trap is set", () => Output("slow").Length > 0);
            framework.Scheduler.Kill(new TaskId("slow"));
            await framework.Reaches("slow", TaskState.Killed);
            Assert.Equal("started\nstopped\n", Output("slow"));
            await Eventually.Holds("the container is retained", async () => await engine.Count("/ended-") == 1);
        }

        await using var restarted = Agent(master, [.. flags, "--docker_remove_delay=1secs"]);
        await restarted.Line("agent ready: ");
        await framework.Launch(InImage("expired", "true"));
        await Eventually.Holds("both are retained", async () => await engine.Count("/ended-") == 2);
        await framework.Launch(InImage("last", "sleep 3"));
        await framework.Reaches("last", TaskState.Finished);
        await Eventually.Holds("only the expired container is removed", async () => await engine.Count() == 2);
    }

    private static TaskInfo InImage(string id, string command, string image = DockerEngine.Image) => TestFramework.Command(id, command) with
    {
        Container = new ContainerInfo { Type = ContainerType.Docker, Docker = new() { Image = image } },
    };

    private static async Task<JsonNode> State(string master)
    {
        using var http = new HttpClient();
        return JsonNode.Parse(await http.GetStringAsync(new Uri($"http://{master}/master/state.json")))!;
    }

    private TestProgram Silo(params string[] flags) => TestProgram.Start("Silo", ["--port=0", $"--work_dir={_folder.Path}/silo", .. flags]);

    private TestProgram Agent(string master, params string[] flags) => TestProgram.Start(
        "AgentHost", [$"--master={master}", "--port=0", $"--work_dir={_folder.Path}/agent", "--registration_backoff_factor=0ms", .. flags]);

    private string Output(string task) => File.ReadAllText(
        Directory.GetDirectories($"{_folder.Path}/agent/slaves", task, SearchOption.AllDirectories)[0] + "/runs/latest/stdout");
}
