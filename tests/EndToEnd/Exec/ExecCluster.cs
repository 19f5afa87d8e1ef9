using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Exec;

/// <summary>An authenticating silo and an agent with one kind of container. The task <c>idle</c> runs throughout.</summary>
public abstract class ExecCluster : IAsyncLifetime
{
    private const string Acls = """{"run_tasks": [{"principals": {"values": ["bob"]}, "users": {"type": "NONE"}}]}""";

    private readonly TemporaryFolder _folder = new();
    private TestProgram _silo = null!;
    private string[] _agentFlags = [];

    public string Folder => _folder.Path;

    public string Master { get; private set; } = "";

    public TestProgram Agent { get; private set; } = null!;

    public HttpClient Http { get; } = new();

    public TestFramework Framework { get; private set; } = null!;

    public string IdleContainer { get; private set; } = "";

    /// <summary>Prints what a command must have in common with its task.</summary>
    public static string Identity =>
        "id; pwd; echo $COLOUR; cat /proc/self/cgroup; for n in mnt pid net; do readlink /proc/self/ns/$n; done; "
        + "grep -E 'CapEff|NoNewPrivs|Seccomp:' /proc/self/status; ulimit -n";

    protected static string Containerizer =>
        Path.Combine(Repository.Root, "artifacts/bin/ExternalContainerizer/release/native/mesos-external-containerizer");

    protected virtual string? Image => null;

    public async ValueTask InitializeAsync()
    {
        File.SetUnixFileMode(Folder, (UnixFileMode)0b111_101_101);
        foreach (var (name, text) in new[] { ("ada", "ada a"), ("bob", "bob b"), ("agent", "agent c"), ("all", "ada a\nbob b\nagent c") })
        {
            await File.WriteAllTextAsync($"{Folder}/{name}.secret", text);
            File.SetUnixFileMode($"{Folder}/{name}.secret", UnixFileMode.UserRead);
        }

        _silo = TestProgram.Start(
            "Silo", "--port=0", "--allocation_interval=100ms", $"--work_dir={Folder}/silo", "--authenticate", "--authenticate_slaves",
            "--authenticate_http", $"--credentials={Folder}/all.secret", $"--acls={Acls}");
        var own = await Prepare();
        Master = await _silo.Line("silo ready: http://");
        _agentFlags =
        [
            $"--master={Master}", $"--port={FreePorts.Next()}", $"--work_dir={Folder}/agent", "--resources=cpus:100;mem:10000;disk:1000",
            "--registration_backoff_factor=50ms", "--executor_registration_timeout=5mins", "--authenticate_http",
            $"--credential={Folder}/agent.secret", $"--http_credentials={Folder}/all.secret", "--container_log_size=16KB",
            "--container_log_files=20", "--http_heartbeat_interval=200ms", "--docker_stop_timeout=10ms", .. own,
        ];
        Http.BaseAddress = await StartAgent();
        Http.DefaultRequestHeaders.Add("Authorization", BasicHeader.Write(new Credential("ada", "a")));
        Framework = await TestFramework.Subscribe(
            Master, new FrameworkInfo { Name = "exec", User = "nobody", Checkpoint = true },
            new SchedulerOptions { Credential = new Credential("ada", "a"), TeardownOnDispose = true });
        IdleContainer = await Launch(TaskOf("idle", $"({Identity}) > $MESOS_SANDBOX/identity; echo ready; exec sleep 6000") with
        {
            Container = ContainerInfoCodec.Instance.FromJson(
                """{"type": "MESOS", "rlimit_info": {"rlimits": [{"type": "RLMT_NOFILE", "soft": 321, "hard": 321}]}}"""u8, Dialect.V1),
        });
    }

    public async Task<Uri> StartAgent()
    {
        if (Agent is not null) await Agent.DisposeAsync();
        Agent = TestProgram.Start("AgentHost", _agentFlags);
        return new Uri((await Agent.Line("agent ready: ")).Trim());
    }

    public TaskInfo TaskOf(string id, string command) => TestFramework.Command(id, "", "cpus:2;mem:128") with
    {
        Command = new CommandInfo
        {
            Value = command,
            Environment = [new("COLOUR", "light blue")],
            Container = Image is null ? null : new CommandContainerInfo { Image = Image, Options = ["--net=none"] },
        },
    };

    /// <summary>Returns the container's ID once the task runs.</summary>
    public async Task<string> Launch(TaskInfo task)
    {
        await Framework.Launch(task);
        return await AwaitRunning(task.TaskId.Value);
    }

    public async Task<string> AwaitRunning(string task)
    {
        var status = await Framework.Reaches(task, TaskState.Running);
        Assert.True(status.State == TaskState.Running, status.Message);
        await Eventually.Holds("the master lists the task", async () =>
            (await Http.GetStringAsync(new Uri($"http://{Master}/master/state.json"))).Contains($"\"{task}\"", StringComparison.Ordinal));
        return status.ContainerStatus!.ContainerId!.Value.Value;
    }

    public string SandboxOf(string executor) =>
        $"{Folder}/agent/slaves/{Framework.StatusesOf("idle")[0].SlaveId}/frameworks/{Framework.Scheduler.FrameworkId}"
        + $"/executors/{executor}/runs/latest";

    public string[] Cli(string command, params string[] words) =>
        [command, $"--master={Master}", $"--credential={Folder}/ada.secret", .. words];

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        try
        {
            await Framework.DisposeAsync();
            await Eventually.Holds("the agent has no executor", async () =>
                JsonNode.Parse(await Http.GetStringAsync(new Uri("/state.json", UriKind.Relative)))!["frameworks"]!.AsArray().Count == 0);
            Agent.Signal("TERM");
            await Agent.Exit();
        }
        finally
        {
            await _silo.DisposeAsync();
            await Agent.DisposeAsync();
            await CleanUp();
            Http.Dispose();
            _folder.Dispose();
        }
    }

    /// <summary>Returns the agent's flags for this kind of container.</summary>
    protected abstract Task<string[]> Prepare();

    protected virtual ValueTask CleanUp() => ValueTask.CompletedTask;
}

public sealed class PlainExecCluster : ExecCluster
{
    private readonly string _cgroup = "mesos-test-" + Guid.NewGuid().ToString("N");

    protected override Task<string[]> Prepare() =>
        Task.FromResult<string[]>(["--isolation=cgroups/cpu,cgroups/mem,namespaces/pid", $"--cgroups_root={_cgroup}"]);

    protected override async ValueTask CleanUp()
    {
        await using var removal = TestProgram.StartCommand(
            ["sh", "-c", $"find /sys/fs/cgroup/{_cgroup} /sys/fs/cgroup/*/{_cgroup} -depth -type d -delete"]);
        await removal.Exit();
    }
}

public sealed class DockerExecCluster : ExecCluster
{
    private DockerEngine Engine { get; } = new();

    protected override string Image => DockerEngine.Image;

    protected override async Task<string[]> Prepare()
    {
        await Engine.InitializeAsync();
        return ["--containerizers=docker", $"--docker_socket={Engine.Socket}"];
    }

    protected override ValueTask CleanUp() => Engine.DisposeAsync();
}

public class OciExecCluster : ExecCluster
{
    protected override string Image => $"file://{Folder}/root";

    protected virtual string Program => $"{Containerizer} --backend=oci";

    protected override Task<string[]> Prepare()
    {
        RootFilesystem.Make(Folder + "/root");
        return Task.FromResult<string[]>(["--isolation=external", $"--containerizer_path={Program}"]);
    }
}

/// <summary>Its containerizer knows only the calls of Mesos 0.19.</summary>
public sealed class OldProtocolCluster : OciExecCluster
{
    protected override string Program =>
        $"sh -c 'case $0 in launch|wait|update|usage|destroy|containers|recover) exec {base.Program} $0;; esac; exit 1'";
}
