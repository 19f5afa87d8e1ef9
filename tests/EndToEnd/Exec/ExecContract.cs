using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Exec;

/// <summary>What exec, checks and log rotation do in every kind of container.</summary>
public abstract class ExecContract(ExecCluster cluster)
{
    protected const string AwaitGo = "until [ -e $MESOS_SANDBOX/go ]; do sleep 0.1; done";

    protected static readonly string Numbers = string.Join('\n', Enumerable.Range(1, 30000));

    protected ExecCluster Cluster => cluster;

    [Fact]
    public async Task A_command_has_the_user_variables_directory_namespaces_and_cgroups_of_its_task()
    {
        var sandbox = cluster.SandboxOf("idle");
        await Eventually.Holds("the task has described itself", () => new FileInfo(sandbox + "/stdout").Length > 0);

        var answer = await Mesos.Run(Shell(ExecCluster.Identity + "; cat; echo err >&2; exit 3"));

        Assert.Equal(new Answer(3, File.ReadAllText(sandbox + "/identity").TrimEnd(), "err"), answer);
        Assert.StartsWith("uid=65534", answer.Printed, StringComparison.Ordinal);
        await cluster.Agent.Says("principal ada from 127.0.0.1 in task");
    }

    [Fact]
    public async Task Input_arrives_whole_and_a_signal_becomes_the_exit_code()
    {
        await using var command = await TestProgram.StartWithInput("Cli", Numbers, Shell("cat; kill -9 $$", "-i"));

        Assert.Equal(new Answer(137, Numbers, ""), await Mesos.End(command));
    }

    [Fact]
    public async Task Files_and_directories_are_copied_both_ways_and_links_stay_in_the_task()
    {
        using var local = new TemporaryFolder();
        var name = "-a b:$(c)'ü";
        var bytes = System.Security.Cryptography.RandomNumberGenerator.GetBytes(300_000);
        Directory.CreateDirectory($"{local.Path}/tree/empty");
        await File.WriteAllBytesAsync($"{local.Path}/tree/{name}", bytes);
        File.CreateSymbolicLink($"{local.Path}/tree/link", "/etc");
        var remote = (await Mesos.Run(Shell("mkdir $MESOS_SANDBOX/copied && ln -s copied $MESOS_SANDBOX/volume; echo $MESOS_SANDBOX")))
            .Printed + "/volume";

        Assert.Equal(new Answer(0, "", ""), await Copy($"{local.Path}/tree", $"idle:{remote}"));
        Assert.Equal(new Answer(0, "", ""), await Copy($"{local.Path}/tree/{name}", $"idle:{remote}/"));
        Assert.Equal(new Answer(0, "", ""), await Copy($"idle:{remote}/{name}", $"{local.Path}/single"));
        var back = await Copy($"idle:{remote}", $"{local.Path}/back");

        Assert.Contains("tree/link is left out", back.Errors, StringComparison.Ordinal);
        Assert.Equal(bytes, await File.ReadAllBytesAsync($"{local.Path}/single"));
        Assert.Equal(bytes, await File.ReadAllBytesAsync($"{local.Path}/back/tree/{name}"));
        Assert.True(Directory.Exists($"{local.Path}/back/tree/empty"));
        Assert.Contains("no file or directory", (await Copy("idle:missing", $"{local.Path}/single")).Errors, StringComparison.Ordinal);
        Assert.Equal(1, (await Copy($"{local.Path}/single", "idle:/missing/file")).Code);
        Assert.Equal(bytes, await File.ReadAllBytesAsync($"{local.Path}/single"));

        // A link that is named is written through, and a private file stays private.
        await Mesos.Run(Shell($"cd {remote}; umask 077; echo old > key; ln -s key named"));
        File.CreateSymbolicLink($"{local.Path}/named", "single");
        Assert.Equal(0, (await Copy(local.File("new", "new"), $"idle:{remote}/named")).Code);
        Assert.Equal(0, (await Copy($"{local.Path}/tree/empty", $"idle:{remote}")).Code);
        await Copy($"idle:{remote}/key", $"{local.Path}/named");
        await Copy($"idle:{remote}/key", local.Path);
        Assert.Equal("new", await File.ReadAllTextAsync($"{local.Path}/single"));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode($"{local.Path}/key"));

        Task<Answer> Copy(string source, string target) => Mesos.Run(cluster.Cli("cp", source, target));
    }

    [Fact]
    public async Task A_shell_on_a_terminal_follows_its_size_and_takes_Ctrl_C()
    {
        var script = Path.Combine(Repository.Root, "tests/EndToEnd/Exec/terminal.py");
        await using var user = TestProgram.StartCommand(
            ["python3", script, "dotnet", TestProgram.PathOf("Cli"), .. Shell("PS1='$ ' exec sh", "-it")]);

        Assert.True(await user.Exit() == 0, user.Output);
        Assert.EndsWith("exit 7, restored True", user.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_and_its_children_end_with_the_connection()
    {
        var mark = TaskProcesses.Mark();
        await using var command = TestProgram.Start(
            "Cli", Shell($"trap '' TERM HUP; ( (sleep 600; : {mark}) & ); setsid sh -c 'echo up; sleep 600; : {mark}' & wait"));
        await command.Says("up");

        await command.Kill9();

        await Eventually.Holds("no process of the command is left", () => TaskProcesses.With(mark).Count == 0);
    }

    [Fact]
    public async Task A_missing_program_is_named()
    {
        var answer = await Mesos.Run(cluster.Cli("exec", "idle", "--", "no-such-program"));

        Assert.NotEqual(0, answer.Code);
        Assert.Contains("no-such-program", answer.Errors + answer.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_check_runs_inside_the_task()
    {
        var check = new CommandInfo { Value = $"({ExecCluster.Identity}) | cmp - $MESOS_SANDBOX/identity" };

        await AwaitHealth("checked", $"({ExecCluster.Identity}) > $MESOS_SANDBOX/identity; exec sleep 600", new() { Command = check });
    }

    [Fact]
    public async Task Following_a_log_loses_nothing_across_rotations()
    {
        await cluster.Launch(cluster.TaskOf("chatty", $"echo first; {AwaitGo}; seq 30000; seq 300000 > /dev/stderr"));
        await using var logs = TestProgram.Start("Cli", cluster.Cli("logs", "-f", "chatty"));
        await logs.Says("first");

        File.WriteAllText(cluster.SandboxOf("chatty") + "/go", "");

        Assert.Equal(new Answer(0, "first\n" + Numbers, ""), await Mesos.End(logs));
        var errors = new DirectoryInfo(cluster.SandboxOf("chatty")).GetFiles("stderr*")
            .Where(file => file.Extension != ".cut").ToArray();
        Assert.Equal((21, 16384), (errors.Length, errors.Max(file => file.Length)));
    }

    [Fact, Trait("Category", "Long")]
    public async Task Without_the_agent_logs_rotate_and_sessions_end()
    {
        var mark = TaskProcesses.Mark();
        await cluster.Launch(cluster.TaskOf("alone", $"{AwaitGo}; seq 30000; exec sleep 600"));
        await using var session = TestProgram.Start("Cli", Shell($"echo up; sleep 600; : {mark}"));
        await session.Says("up");

        await cluster.Agent.Kill9();
        try
        {
            Assert.Equal(1, await session.Exit());
            await Eventually.Holds("the session has ended", () => TaskProcesses.With(mark).Count == 0);
            File.WriteAllText(cluster.SandboxOf("alone") + "/go", "");
            await Eventually.Holds("the log has rotated", () => File.Exists(cluster.SandboxOf("alone") + "/stdout.10"));
        }
        finally
        {
            await cluster.StartAgent();
        }

        await Eventually.Holds("the log is whole", async () => (await Mesos.Run(cluster.Cli("logs", "alone"))).Printed == Numbers);
        await A_command_has_the_user_variables_directory_namespaces_and_cgroups_of_its_task();
    }

    protected string[] Shell(string script, params string[] flags) => cluster.Cli("exec", [.. flags, "idle", "--", "sh", "-c", script]);

    protected async Task AwaitHealth(string id, string command, HealthCheck check)
    {
        await cluster.Launch(cluster.TaskOf(id, command) with
        {
            HealthCheck = check with { DelaySeconds = 0, IntervalSeconds = 0.2, GracePeriodSeconds = 600 },
        });
        await cluster.Framework.Until("the task is healthy", () => cluster.Framework.StatusesOf(id).Any(status => status.Healthy == true));
        cluster.Framework.Scheduler.Kill(new TaskId(id));
    }
}

public abstract class ImageExecContract(ExecCluster cluster) : ExecContract(cluster)
{
    [Fact]
    public async Task Checks_reach_a_server_in_a_network_of_its_own()
    {
        var port = (uint)FreePorts.Next();
        var server = $"exec httpd -f -p 127.0.0.1:{port} -h /etc";

        await AwaitHealth("by-http", server, new() { Http = new HttpCheck { Port = port, Path = "/passwd" } });
        await AwaitHealth("by-tcp", server, new() { Tcp = new TcpCheck { Port = port } });

        await Cluster.Launch(Cluster.TaskOf("forwarded", server));
        await using var forward = TestProgram.Start("Cli", Cluster.Cli("port-forward", "forwarded", $"0:{port}"));
        var page = $"http://{(await forward.Says("leads to")).Split(' ')[0]}/passwd";
        await Eventually.Holds("the server answers through the tunnel", async () =>
        {
            await using var client = TestShell.Start("busybox wget -qO- $1", page);
            return await client.Exit() == 0 && client.Printed.Contains("root:", StringComparison.Ordinal);
        });

        await using var stranger = TestShell.Start("setpriv --reuid=61002 busybox wget -qO- $1", page);
        Assert.Equal(1, await stranger.Exit());
        await forward.Says("refused a connection: the other end of the connection belongs to user ID 61002");
    }

    [Fact]
    public async Task A_container_of_the_released_agent_is_still_checked_on_the_host()
    {
        var onHost = new CommandInfo { Value = $"test -e {Cluster.Folder}/all.secret" };
        var container = await Cluster.Launch(Cluster.TaskOf("former", "exec sleep 600") with
        {
            HealthCheck = new() { DelaySeconds = 0, IntervalSeconds = 0.5, GracePeriodSeconds = 600, Command = onHost },
        });

        await Cluster.Agent.Kill9();
        File.Delete(Directory.GetFiles(Cluster.Folder + "/agent/meta", "checks-inside", SearchOption.AllDirectories)
            .First(path => path.Contains(container, StringComparison.Ordinal)));
        await Cluster.StartAgent();

        await Cluster.Framework.Until("the task is healthy", () => Cluster.Framework.StatusesOf("former").Any(one => one.Healthy == true));
    }
}

[Trait("Category", "Long")]
public sealed class DockerExecTests(DockerExecCluster cluster) : ImageExecContract(cluster), IClassFixture<DockerExecCluster>;

[Trait("Category", "Long")]
public sealed class OciExecTests(OciExecCluster cluster) : ImageExecContract(cluster), IClassFixture<OciExecCluster>;

[Trait("Category", "Long")]
public sealed class OldProtocolExecTests(OldProtocolCluster cluster) : IClassFixture<OldProtocolCluster>
{
    [Fact]
    public async Task Exec_is_refused_with_the_reason_and_checks_run_on_the_host()
    {
        var answer = await Mesos.Run(cluster.Cli("exec", "idle", "--", "true"));
        await cluster.Launch(cluster.TaskOf("checked", "exec sleep 600") with
        {
            HealthCheck = new() { DelaySeconds = 0, Command = new CommandInfo { Value = $"test -d {cluster.Folder}/root" } },
        });

        Assert.Equal(1, answer.Code);
        Assert.Contains("external containerizer has no 'exec' call", answer.Errors, StringComparison.Ordinal);
        await cluster.Framework.Until("the task is healthy", () => cluster.Framework.StatusesOf("checked").Any(one => one.Healthy == true));
    }
}
