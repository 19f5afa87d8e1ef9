using System.Text.Json.Nodes;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using Xunit;
using Xunit.Sdk;

namespace MesosOrleans.Tests.EndToEnd.Walls;

/// <summary>
/// A secure cluster with two agents and two teams, for which no machine has an account: ada is in <c>shop</c>, and bob in <c>ads</c>.
/// The image <see cref="Image"/> has BusyBox, and the users alice and postgres.
/// </summary>
public sealed class WalledCluster : IAsyncLifetime
{
    public const string A = "127.0.0.2", B = "127.0.0.3", Image = "mesos-test/store:1";
    public const string InImage = $"container: {{type: MESOS, docker: {{image: '{Image}'}} }},";
    public const int MaxProcesses = 300;

    /// <summary>alice's password is <c>secret</c>.</summary>
    public const string Login = "YWxpY2U6c2VjcmV0";

    private const string Passwords = "alice:$2b$04$WuuOMsDgKr02CB6dCRrws.G7yKBljjAI4JOswefzBO2Aah9qio/BW";

    private readonly Dictionary<string, (TestProgram Program, string Line)> _agents = [];
    private readonly int _port = FreePorts.Next();
    private string _token = "";

    public TestRegistry Registry { get; } = new();

    /// <summary>The registry's address that asks for a login. The agents have one of their own.</summary>
    public string PrivateHost { get; private set; } = "";

    /// <summary>A folder that all tasks can write to, as a file server's would be.</summary>
    public string Shared => $"{Mesos.Folder}/shared";

    internal Operator Mesos { get; } = new();

    public async ValueTask InitializeAsync()
    {
        if (!Environment.IsPrivilegedProcess) return;

        await Task.WhenAll(MakeImage(), StartRegistry());
        Directory.CreateDirectory(Shared).UnixFileMode = (UnixFileMode)0b1_111_111_111;
        var ports = $"--port={_port} --silo_port={FreePorts.Next()} --gateway_port={FreePorts.Next()}";
        _token = (await Mesos.Run($"init --ip=127.0.0.1 {ports} --work_dir=silo")).Split('=')[^1];

        // An agent that a test has added and stopped stays out.
        await Mesos.Start("silo --work_dir=silo --max_machines_out=8");
        await Task.WhenAll(AddAgent(A), AddAgent(B), AddTeam("shop", "ada"), AddTeam("ads", "bob"));
    }

    public Task AddAgent(string host, string flags = "") => StartAgent(
        host,
        $"agent --join={_token} --work_dir={host} --ip={host} --hostname={host} --port={FreePorts.Next()} {flags} "
        + $"--resources='cpus:8;mem:4096;{FreePorts.ForTasks()}' --image_providers=docker --docker_config=logins.json "
        + $"--isolation=filesystem/shared --shared_paths={Shared} --max_team_processes={MaxProcesses} "
        + "--container_disk_watch_interval=1secs");

    /// <summary>The drain keeps other tests' work away, because the masters would wait for the agent's return.</summary>
    public async Task StopAgent(string host)
    {
        await Mesos.Run($"drain {host}");
        await Operator.Stop(_agents[host].Program);
    }

    public async ValueTask DisposeAsync()
    {
        await Mesos.DisposeAsync();
        await Registry.DisposeAsync();
    }

    public static string Quote(string text) => JsonValue.Create(text).ToJsonString();

    public static string On(string host) => $"constraints: [[hostname, IS, '{host}']]";

    public string LogOf(string host) => _agents[host].Program.Output;

    public async Task RestartAgent(string host)
    {
        await _agents[host].Program.Kill9();
        await StartAgent(host, _agents[host].Line);
    }

    /// <summary>Sends a partial update as the operator's Marathon client.</summary>
    public async Task Patch(string path, string body)
    {
        const string Script = """
            cd "$1"/admin/mesos/login
            login=$(/usr/bin/python3 -c 'import json; print("{principal}:{secret}".format(**json.load(open("credential"))))')
            curl -sS --fail-with-body --cacert ca.crt -u "$login" -X PATCH --json "$3" "$2"
            """;
        await using var shell = TestShell.Start(Script, Mesos.Folder, $"https://127.0.0.1:{_port}/{path}", body);
        Assert.True(await shell.Exit() == 0, shell.Output);
    }

    /// <summary>Starts a service that only waits, on the first agent.</summary>
    public Task<string> Idle(string user, string name, string fields = "") => Mesos.Run(
        "service run -", user, $"{{id: {name}, cpus: 0.1, mem: 32, {On(A)}, cmd: exec sleep 100000, {fields} }}");

    /// <summary>Runs a script as a job on the first agent. The fields are YAML in flow style.</summary>
    internal Task<Answer> TryJob(string user, string name, string script, string fields = "") =>
        Mesos.Try("job run -", user, $"{{id: {name}, cpus: 0.1, mem: 64, {On(A)}, cmd: {Quote(script)}, {fields} }}");

    public async Task<string> Job(string user, string name, string script, string fields = "")
    {
        var answer = await TryJob(user, name, script, fields);
        Assert.True(answer.Code == 0, $"{name}: {answer}");
        return await Mesos.Run($"logs {name}", user);
    }

    /// <summary>Repeats a script in a service's copy until it succeeds, because the copy may still be starting.</summary>
    public async Task<string> Exec(string user, string service, string script)
    {
        Answer? answer = null;
        await Eventually.Holds($"{service} runs {script}", async () =>
        {
            answer = await Mesos.Try($"exec {service} -i -- sh -e", user, script);
            return answer.Code == 0 || await HasFailed(user, service, answer);
        });
        return answer!.Printed.Trim();
    }

    /// <summary>Returns false, or fails the test with the cause if the service's copies end.</summary>
    private async Task<bool> HasFailed(string user, string service, Answer answer)
    {
        var failure = (await Mesos.Json($"service status {service}", user))["lastTaskFailure"];
        if (failure is null) return false;

        throw new XunitException($"{answer}\n{failure}\n{await Mesos.Try($"logs {service} --stderr --previous", user)}");
    }

    public async Task AddTeam(string team, string member)
    {
        await Mesos.Run($"team add {team}");
        await Mesos.Run("login", member, await Mesos.Run($"user add {member} --team={team}"));
    }

    private async Task StartAgent(string host, string line)
    {
        var program = await Mesos.StartThrough(["env", $"CONTAINERIZER_IMAGES={Mesos.Folder}/images"], line);
        lock (_agents) _agents[host] = (program, line);
    }

    private async Task StartRegistry()
    {
        await Registry.InitializeAsync();
        PrivateHost = await Registry.Serve($$"""auth: { htpasswd: { realm: test, path: "{{Mesos.Write("passwords", Passwords)}}" } }""");
        Mesos.Write("logins.json", $$"""{"auths":{"{{PrivateHost}}":{"auth":"{{Login}}"} } }""");
    }

    private async Task MakeImage()
    {
        var root = $"{Mesos.Folder}/images/{Image}";
        RootFilesystem.Make(root);
        const string Script = """
            set -e; cd "$1"
            for applet in $(bin/busybox --list); do [ -e bin/$applet ] || ln -s busybox bin/$applet; done
            echo 'postgres:x:999:999::/tmp:/bin/sh' >> etc/passwd; echo 'postgres:x:999:' >> etc/group
            mkdir -p var/lib/postgresql; chown 999:999 var/lib/postgresql
            """;
        await using var shell = TestShell.Start(Script, root);
        Assert.True(await shell.Exit() == 0, shell.Output);
    }
}

[CollectionDefinition(Name)]
public sealed class SharedWalledCluster : ICollectionFixture<WalledCluster>
{
    public const string Name = "the walled cluster";
}
