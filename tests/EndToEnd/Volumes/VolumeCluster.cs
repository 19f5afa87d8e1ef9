using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

/// <summary>
/// A secure cluster with two members, whose agents are machines of their own at loopback addresses. The agents' restic and rsync wait
/// at a gate while a test holds it. A repository whose name ends in <c>-new</c> gets the latest restic in place of Debian's.
/// </summary>
public sealed class VolumeCluster : IAsyncLifetime
{
    public const string A = "127.0.0.2", B = "127.0.0.3", C = "127.0.0.4";

    private const UnixFileMode Everybody = (UnixFileMode)0b111_111_111;

    private readonly Dictionary<string, (TestProgram Program, string Flags)> _agents = [];
    private string _token = "";

    internal Operator Mesos { get; } = new();

    public TestProgram Silo { get; private set; } = null!;

    public string AgentErrors => string.Concat(_agents.Values.Select(agent => agent.Program.Errors));

    public string SiloFlags { get; init; } = "";

    /// <summary>A folder that all tasks can write to, as a file server's would be.</summary>
    public string Shared => $"{Mesos.Folder}/shared";

    public async ValueTask InitializeAsync()
    {
        if (!Environment.IsPrivilegedProcess) return;

        File.SetUnixFileMode(Directory.CreateDirectory(Shared).FullName, Everybody);
        File.Copy($"{Repository.Root}/artifacts/restic/bin/restic", $"{Shared}/new-restic");
        WriteGate("rsync", "exec /usr/bin/rsync \"$@\"");
        WriteGate("restic", $"""
            [ "$1" != backup ] || [ ! -e "$RESTIC_REPOSITORY.clock" ] || set -- "$@" --time "$(cat "$RESTIC_REPOSITORY.clock")"
            case $RESTIC_REPOSITORY in *-new) exec {Shared}/new-restic "$@" ;; esac
            exec /usr/bin/restic "$@"
            """);
        _token = (await Mesos.Run($"init {Operator.OnLoopback()} --work_dir=silo --no-agents_enforce_limits")).Split('=')[^1];
        await StartSilo();
        await Task.WhenAll(StartAgent(A), StartAgent(B));
        await Mesos.Run("login", "ada", await Mesos.Run("user add ada --roles=shop --unix_users=daemon"));
        await Mesos.Run("login", "bob", await Mesos.Run("user add bob --roles=blog --unix_users=bin"));
        await Ada("secret set backup-key", "open sesame");
    }

    public async ValueTask DisposeAsync()
    {
        // .NET cannot delete a file whose name is not UTF-8.
        await using var mesos = Mesos;
        await using var removal = TestShell.Start("LC_ALL=C find $1 -name 'caf?' -delete", Mesos.Folder);
        await removal.Exit();
    }

    public static string OtherThan(string host) => host == A ? B : A;

    /// <summary>A service with a volume at <c>data</c>. The fields are YAML in flow style.</summary>
    public static string Service(string id, string script, string fields = "", string volumes = "data") => $$"""
        { id: {{id}}, cpus: 0.1, mem: 32, portDefinitions: [], cmd: {{JsonValue.Create(script).ToJsonString()}}, {{fields}}
          container: {type: MESOS, volumes: [{{string.Join(", ", volumes.Split(' ').Select(VolumeAt))}}]} }
        """;

    public string Backup(string repository, string fields) =>
        $"backup: {{repository: '{Shared}/{repository}', passwordSecret: backup-key, {fields}}},";

    /// <summary>Dates the repository's next snapshots, as an agent with that clock would. libfaketime cannot reach a Go program.</summary>
    public void SetClock(string repository, DateTime time) => File.WriteAllText($"{Shared}/{repository}.clock", $"{time:u}"[..^1]);

    public Task<string> Ada(string line, string? input = null) => Mesos.Run(line, "ada", input);

    public TestProgram Agent(string host) => _agents[host].Program;

    public async Task StartSilo() => Silo = await Mesos.Start($"silo --work_dir=silo {SiloFlags}");

    public async Task StartAgent(string host, params string[] wrapper)
    {
        var flags = _agents.TryGetValue(host, out var former)
            ? former.Flags
            : $"--port={FreePorts.Next()} --resources='cpus:8;mem:4096;{FreePorts.ForTasks()}'";
        string[] path = ["env", $"PATH={Shared}/gates:{Environment.GetEnvironmentVariable("PATH")}"];
        var line = $"agent --join={_token} --work_dir={host} --ip={host} --hostname={host} --shared_paths={Shared} {flags}";
        var program = await Mesos.StartThrough([.. wrapper, .. path], line);
        lock (_agents) _agents[host] = (program, flags);
    }

    /// <summary>Waits for the one running copy of a service, and returns its machine and the directory of its volume.</summary>
    public async Task<(string Host, string Directory, string Task)> Copy(string service, int volume = 0)
    {
        JsonNode? task = null;
        await Eventually.Holds($"{service} runs", async () =>
        {
            var answer = await Mesos.Try($"service status {service} --json");
            var tasks = answer.Code == 0 ? JsonNode.Parse(answer.Printed)!["tasks"]!.AsArray() : [];
            Assert.InRange(tasks.Count, 0, 1);
            task = tasks.FirstOrDefault();
            return (string?)task?["state"] == "TASK_RUNNING" && (bool?)task["stopping"] != true;
        });
        var (host, id) = ((string)task!["host"]!, (string)task["id"]!);
        var name = $"{id.Split("._app.")[0]}#{volume}";
        var roles = Directory.GetDirectories($"{Mesos.Folder}/{host}/volumes/roles");
        return (host, roles.Select(role => $"{role}/{name}").Single(Directory.Exists), id);
    }

    /// <summary>The newest operation of a service, once it has ended.</summary>
    public async Task<JsonNode> Outcome(string service)
    {
        JsonNode? last = null;
        await Eventually.Holds($"the operation of {service} has ended", async () =>
        {
            var answer = await Mesos.Try($"volumes operations {service} --json");
            last = answer.Code == 0 ? JsonNode.Parse(answer.Printed)!.AsArray().FirstOrDefault() : null;
            return (string?)last?["state"] is not (null or "running");
        });
        return last!;
    }

    /// <summary>The IDs of a service's volumes and marks on a machine.</summary>
    public string[] VolumesOn(string host, string service)
    {
        var roles = $"{Mesos.Folder}/{host}/volumes/roles/shop";
        return Directory.Exists(roles) ? [.. Directory.GetDirectories(roles, $"{service}.instance-*").Select(Path.GetFileName)!] : [];
    }

    /// <summary>Closes the gate for the helper with this number within its operation, or for whatever else waits for that name.</summary>
    public void Hold(string gate)
    {
        File.Delete($"{Shared}/reached-{gate}");
        File.WriteAllText($"{Shared}/hold-{gate}", "");
    }

    public Task Reached(string gate) => Eventually.Holds($"gate {gate} is reached", () => File.Exists($"{Shared}/reached-{gate}"));

    public void Release(string gate) => File.Delete($"{Shared}/hold-{gate}");

    /// <summary>The shell's words for waiting at a gate.</summary>
    public string WaitAt(string gate) => $"while [ -e {Shared}/hold-{gate} ]; do touch {Shared}/reached-{gate}; sleep 0.05; done";

    public async Task<string> Shell(string script)
    {
        await using var shell = TestShell.Start($"set -e; cd $1; {script}", Mesos.Folder);
        Assert.True(await shell.Exit() == 0, shell.Output);
        return shell.Printed;
    }

    private static string VolumeAt(string path) => $"{{containerPath: {path}, mode: RW, persistent: {{size: 64}}}}";

    private void WriteGate(string program, string start)
    {
        var path = $"{Directory.CreateDirectory($"{Shared}/gates").FullName}/{program}";
        File.WriteAllText(path, $"#!/bin/sh\n{WaitAt("${MESOS_TASK_ID##*-}")}\n{start}\n");
        File.SetUnixFileMode(path, Everybody);
        File.SetUnixFileMode(Path.GetDirectoryName(path)!, Everybody);
    }
}
