using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.Support.Commands;

/// <summary>Runs the command line in a temporary folder, with one saved login for each user, and ends what it has started.</summary>
internal sealed class Operator : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _memory = Directory.CreateDirectory($"/dev/shm/mesos-test-{Guid.NewGuid():N}").FullName;
    private readonly List<TestProgram> _programs = [];
    private readonly StringBuilder _transcript = new();

    public Operator() => File.SetUnixFileMode(Folder, File.GetUnixFileMode(Folder) | UnixFileMode.OtherExecute);

    public string Folder => _folder.Path;

    public string SecretsDir => _memory;

    /// <summary>The assembly of the <c>mesos</c> command, which also starts silos and agents.</summary>
    public string CommandLine { get; set; } = TestProgram.PathOf("Cli");

    /// <summary>A command that runs its arguments, through which all commands and programs start.</summary>
    public IReadOnlyList<string> Wrapper { get; set; } = [];

    /// <summary>The process IDs of all commands and programs so far.</summary>
    public ConcurrentQueue<int> Pids { get; } = [];

    /// <summary>All that the commands and programs have printed.</summary>
    public string Transcript => _transcript + string.Concat(_programs.Select(program => program.Output));

    /// <summary>The flags that put a silo of <c>mesos init</c> on free ports.</summary>
    public static string OnLoopback() =>
        $"--ip=127.0.0.1 --port={FreePorts.Next()} --silo_port={FreePorts.Next()} --gateway_port={FreePorts.Next()}";

    public static async Task Stop(TestProgram program)
    {
        program.Signal("TERM");
        await program.Exit();
    }

    public string Write(string name, string text) => _folder.File(name, text);

    public async Task<string> Run(string line, string user = "admin", string? input = null)
    {
        var answer = await Try(line, user, input);
        Assert.True(answer.Code == 0, $"mesos {line}: {answer}");
        return answer.Printed;
    }

    public async Task<JsonNode> Json(string line, string user = "admin") => JsonNode.Parse(await Run(line + " --json", user))!;

    public async Task Refused(string cause, string line, string user = "admin", string? input = null, TestMachine? on = null)
    {
        var answer = await Try(line, user, input, on);
        Assert.True(answer.Code is 1 or 2 or 78 && answer.Errors.Contains(cause, StringComparison.Ordinal), $"mesos {line}: {answer}");
    }

    public async Task<Answer> Try(string line, string user = "admin", string? input = null, TestMachine? on = null)
    {
        await using var command = Begin(input is null ? line : $"{line} <<'END'\n{input}\nEND", user, on);
        var answer = await Mesos.End(command);
        _transcript.Append(answer);
        return answer;
    }

    /// <summary>Starts a silo or an agent, and waits until it is ready.</summary>
    public Task<TestProgram> Start(string line, TestMachine? on = null) => StartThrough(on?.Enter ?? [], line);

    /// <summary>As <see cref="Start"/>, through a command such as <c>unshare</c> that runs its arguments.</summary>
    public async Task<TestProgram> StartThrough(IReadOnlyList<string> wrapper, string line)
    {
        var program = BeginThrough(wrapper, line, "admin");
        lock (_programs) _programs.Add(program);

        await program.Says(" ready: ");
        return program;
    }

    public async Task<string[]> Tasks(string service, string user = "admin") =>
        [.. (await Json($"service status {service}", user))["tasks"]!.AsArray().Select(task => (string)task!["id"]!).Order()];

    public async ValueTask DisposeAsync()
    {
        foreach (var program in Enumerable.Reverse(_programs))
        {
            // An agent then ends its tasks.
            if (!program.HasExited && program.Printed.StartsWith("agent", StringComparison.Ordinal))
            {
                program.Signal("TERM");
                await program.Exit();
            }

            await program.DisposeAsync();
        }

        await TaskProcesses.EndCheckpointed(Folder);
        await RemoveCgroups();
        Directory.Delete(_memory, recursive: true);
        _folder.Dispose();
    }

    public TestProgram Begin(string line, string user, TestMachine? on = null) => BeginThrough(on?.Enter ?? [], line, user);

    /// <summary>An agent that was killed, or whose launchers were still ending, leaves the root cgroup that it chose.</summary>
    private async Task RemoveCgroups()
    {
        const string Script = """
            for file in "$1"/*/cgroups_root; do
                root=$(grep ^mesos_agent_ "$file") && find /sys/fs/cgroup/$root* /sys/fs/cgroup/*/$root* -depth -type d -delete
            done
            """;
        await using var removal = TestShell.Start(Script, Folder);
        await removal.Exit();
    }

    private TestProgram BeginThrough(IReadOnlyList<string> wrapper, string line, string user)
    {
        string[] settings = line.Split(' ')[0] switch
        {
            "silo" => ["MESOS_EXIT_WITH_STDIN=1", "MESOS_SILO_PROBE_TIMEOUT=3secs", "MESOS_ALLOCATION_INTERVAL=200ms"],
            "agent" =>
            [
                "MESOS_EXIT_WITH_STDIN=1", "MESOS_KILL_TASKS_ON_EXIT=true", "MESOS_REGISTRATION_BACKOFF_FACTOR=50ms",
                "MESOS_RESOURCES=cpus:8;mem:4096", $"MESOS_SECRETS_DIR={_memory}",
            ],
            _ => [],
        };
        var program = TestProgram.StartCommand(
        [
            .. wrapper, .. Wrapper, "env", $"--chdir={Folder}", $"XDG_CONFIG_HOME={Folder}/{user}", .. settings,
            "sh", "-c", $"umask 077; exec dotnet {CommandLine} {line}",
        ]);
        Pids.Enqueue(program.Pid);
        return program;
    }
}
