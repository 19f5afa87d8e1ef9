using System.Net;
using System.Text.Json;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Walls;

public enum Backend
{
    Plain,
    Oci,
    Docker,
}

/// <summary>A principal with a role of the same name, and one Unix user.</summary>
public sealed record Team(string Name, string User, int UserId, TestFramework Framework);

/// <summary>
/// A cluster for the teams <c>ada</c> and <c>bob</c>, and the operator <c>ops</c>. One agent runs tasks without an image and with runc,
/// and the other with Docker. Each role has resources of its own, so no framework holds another's offers.
/// </summary>
public sealed class TeamsCluster : IAsyncLifetime
{
    /// <summary>A role with resources and no framework, which <c>ops</c> may use.</summary>
    public const string SpareRole = "spare";

    private const string Acls = """
        {
          "run_tasks": [
            {"principals": {"values": ["ops"]}, "users": {"type": "ANY"}},
            {"principals": {"values": ["ada"]}, "users": {"values": ["daemon"]}},
            {"principals": {"values": ["bob"]}, "users": {"values": ["nobody"]}},
            {"principals": {"type": "NONE"}, "users": {"type": "ANY"}}],
          "register_frameworks": [
            {"principals": {"values": ["ops"]}, "roles": {"type": "ANY"}},
            {"principals": {"values": ["ada"]}, "roles": {"values": ["ada"]}},
            {"principals": {"values": ["bob"]}, "roles": {"values": ["bob"]}},
            {"principals": {"type": "NONE"}, "roles": {"type": "ANY"}}]
        }
        """;

    private static readonly string[] Roles = ["ada", "bob", "ops"];

    private readonly TemporaryFolder _folder = new();
    private readonly List<TestProgram> _agents = [];
    private readonly Dictionary<string, Team> _teams = [];
    private readonly Dictionary<string, string> _addresses = [];
    private TestProgram _silo = null!;

    public string Folder => _folder.Path;

    public string Master { get; private set; } = "";

    private DockerEngine Engine { get; } = new();

    private HttpClient Http { get; } = new();

    public Team this[string name] => _teams[name];

    public static string AgentOf(Backend backend) => backend == Backend.Docker ? "engine" : "runtime";

    public static Resources ShareOf(Team team) => Resources.Parse($"cpus({team.Name}):0.1;mem({team.Name}):64");

    public static Credential CredentialOf(string who) => new(who, $"secret-of-{who}");

    public static async Task Shell(string script)
    {
        await using var shell = TestProgram.StartCommand(["sh", "-ec", script]);
        Assert.True(await shell.Exit() == 0, shell.Output);
    }

    public async ValueTask InitializeAsync()
    {
        foreach (var name in Roles.Append("agent")) _folder.File($"{name}.secret", $"{name} secret-of-{name}\n");
        await Shell($"cd {Folder}; cat *.secret > all; chmod 600 *.secret all; chmod 755 .");
        RootFilesystem.Make($"{Folder}/image");
        File.WriteAllText($"{Folder}/image/etc/image", "in-image");

        _silo = TestProgram.Start(
            "Silo", "--port=0", "--allocation_interval=50ms", $"--work_dir={Folder}/silo", "--authenticate", "--authenticate_slaves",
            "--authenticate_http", $"--credentials={Folder}/all", $"--acls={Acls}");
        await Engine.InitializeAsync();
        Master = await _silo.Line("silo ready: http://");
        await Task.WhenAll(
            StartAgent("runtime", "--image_providers=docker", $"--docker_store_dir={Folder}/store", "--isolation=filesystem/shared"),
            StartAgent("engine", "--containerizers=docker,mesos", $"--docker_socket={Engine.Socket}"));

        await Subscribe("ada", "daemon", 1);
        await Subscribe("bob", "nobody", 65534);
        await Subscribe("ops", "root", 0);
    }

    public string? ImageOf(Backend backend) => backend switch
    {
        Backend.Oci => $"file://{Folder}/image",
        Backend.Docker => DockerEngine.Image,
        _ => null,
    };

    /// <summary>Launches one task, or one group, with the team's next offer of the backend's agent.</summary>
    public static async Task Launch(Team team, Backend backend, params TaskInfo[] tasks)
    {
        var offer = await team.Framework.Offer(one => one.Hostname == AgentOf(backend) && one.Resources.Cpus >= 1);
        team.Framework.Scheduler.Accept(offer, [.. tasks.Select(task => task with { SlaveId = offer.SlaveId })], Filters.None);
    }

    /// <summary>Runs a task to its end.</summary>
    public static async Task<Protocol.TaskStatus> Run(Team team, Backend backend, TaskInfo task)
    {
        await Launch(team, backend, task);
        return await team.Framework.Reaches(task.TaskId.Value, TaskState.Finished);
    }

    /// <summary>The sandboxes of an executor and of its nested containers.</summary>
    public IEnumerable<string> SandboxesOf(Backend backend, string executor) =>
        from agents in Directory.GetDirectories($"{Folder}/{AgentOf(backend)}", "slaves")
        from agent in Directory.GetDirectories(agents)
        where Directory.Exists($"{agent}/frameworks")
        from framework in Directory.GetDirectories($"{agent}/frameworks")
        let runs = $"{framework}/executors/{executor}/runs"
        where Directory.Exists(runs)
        from run in Directory.GetDirectories(runs, "*-*")
        select run;

    public string OutputOf(Backend backend, string executor) =>
        string.Concat(SandboxesOf(backend, executor).Select(run => $"{run}/stdout").Where(File.Exists).Select(File.ReadAllText));

    /// <summary>Calls the agent API with an executor's token.</summary>
    public Task<(HttpStatusCode Status, string Text)> CallAgent(Backend backend, string token, string type, object part)
    {
        var body = JsonSerializer.Serialize(new Dictionary<string, object> { ["type"] = type, [type.ToLowerInvariant()] = part });
        return Send(HttpMethod.Post, $"http://{_addresses[AgentOf(backend)]}/api/v1", $"Bearer {token}", body);
    }

    /// <summary>Calls the silo. The body has single quotes in place of double ones.</summary>
    public Task<(HttpStatusCode Status, string Text)> Ask(string who, HttpMethod method, string path, string? body = null) =>
        Send(method, $"http://{Master}{path}", BasicHeader.Write(CredentialOf(who)), body?.Replace('\'', '"'));

    public async Task<(int Code, string Output)> Mesos(string who, params string[] words)
    {
        await using var command = TestProgram.Start("Cli", [.. words, $"--master={Master}", $"--credential={Folder}/{who}.secret"]);
        return (await command.Exit(), command.Output);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            foreach (var team in _teams.Values) await team.Framework.DisposeAsync();
            foreach (var agent in _agents) agent.Signal("TERM");
            foreach (var agent in _agents) await agent.Exit();
            Assert.DoesNotContain(Folder, await File.ReadAllTextAsync("/proc/self/mountinfo"), StringComparison.Ordinal);
        }
        finally
        {
            foreach (var agent in _agents) await agent.DisposeAsync();
            await _silo.DisposeAsync();
            await Engine.DisposeAsync();
            Http.Dispose();
            _folder.Dispose();
        }
    }

    private async Task<(HttpStatusCode Status, string Text)> Send(HttpMethod method, string url, string authorization, string? body)
    {
        using var request = new HttpRequestMessage(method, url) { Headers = { { "Authorization", authorization } } };
        if (body is not null) request.Content = new StringContent(body, null, "application/json");
        using var response = await Http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private async Task StartAgent(string name, params string[] flags)
    {
        var port = FreePorts.Next();
        var resources = string.Join(';', Roles.Append(SpareRole).Select(role => $"cpus({role}):100;mem({role}):100000"));
        var agent = TestProgram.Start("AgentHost",
        [
            $"--master={Master}", $"--port={port}", $"--hostname={name}", $"--work_dir={Folder}/{name}", $"--resources={resources}",
            "--registration_backoff_factor=50ms", "--executor_registration_timeout=5mins", "--authenticate_http", "--kill_tasks_on_exit",
            $"--credential={Folder}/agent.secret", "--docker_stop_timeout=10ms", .. flags,
        ]);
        _agents.Add(agent);
        _addresses[name] = $"127.0.0.1:{port}";
        await agent.Line("agent ready: ");
    }

    /// <summary>The frameworks' own user is root, which only <c>ops</c> may run as.</summary>
    private async Task Subscribe(string name, string user, int userId)
    {
        var info = new FrameworkInfo { Name = name, User = "root", Role = name };
        var options = new SchedulerOptions { Credential = CredentialOf(name), TeardownOnDispose = true };
        _teams[name] = new(name, user, userId, await TestFramework.Subscribe(Master, info, options));
    }
}

[CollectionDefinition(Name)]
public sealed class SharedTeamsCluster : ICollectionFixture<TeamsCluster>
{
    public const string Name = "teams";
}
