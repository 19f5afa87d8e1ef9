using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Tests.Agent.Containerizers;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Agent.Launcher;

/// <summary>Real launchers that take one command after the other; the time of the spare ones stands.</summary>
[Trait("Invariant", "6 no orphan")]
public sealed class SpareLaunchersTests : IDisposable
{
    private readonly LauncherSandbox _first = new(), _next = new();
    private readonly FakeTimeProvider _time = new();
    private readonly SpareLaunchersService _spares;
    private readonly Fifo _go;

    public SpareLaunchersTests()
    {
        _spares = new SpareLaunchersService(_first.Launcher, _time);
        _go = new Fifo(_first.Path, "go");
    }

    public void Dispose()
    {
        _spares.Dispose();
        _go.Dispose();
        _first.Dispose();
        _next.Dispose();
    }

    [Fact]
    public async Task The_next_command_has_its_own_directory_variables_output_and_end_and_nothing_of_the_former()
    {
        var former = await Spare(spec => spec with { Environment = new Dictionary<string, string> { ["SECRET"] = "hush", ["PATH"] = "/nowhere" } });
        var next = _spares.Launch(_next.Spec("") with
        {
            Argv = ["sh", "-c", "pwd; echo \"[$SECRET] $WORD\"; ls /proc/$$/fd; cat /proc/$PPID/cmdline /proc/$PPID/environ; exit 7"],
            Environment = new Dictionary<string, string> { ["WORD"] = "grün\n= " },
        });

        Assert.Equal((former.LauncherPid, 7), (next.LauncherPid, (await next.Exited).ExitCode));
        Assert.Equal($"{_next.Path}\n[] grün\n= \n0\n1\n2\n{_first.Launcher.Program[0]}", _next.Stdout.TrimEnd('\0'));
        Assert.Equal("", _first.Stdout);
    }

    [Fact]
    public async Task What_is_said_to_the_former_task_does_not_reach_the_next_which_can_be_killed_itself()
    {
        var former = await Spare();
        Assert.Equal(0, LauncherSandbox.Signal(former.LauncherPid, 15));
        using var ready = _next.Fifo("ready");
        var next = _spares.Launch(_next.Spec($"trap 'exit 4' TERM; echo > ready; read x < {_go.Path}; echo on > ready; while :; do :; done"));
        await LauncherSandbox.Line(ready);
        former.Kill(TimeSpan.Zero);
        former.Dispose();
        _go.WriteLine("go");
        Assert.Equal("on", await LauncherSandbox.Line(ready));

        next.Kill(TimeSpan.FromMinutes(10));
        Assert.Equal((former.LauncherPid, 4), (next.LauncherPid, (await next.Exited).ExitCode));
    }

    [Fact]
    public async Task A_command_that_checkpoints_is_found_again_under_a_launcher_that_had_another_and_that_one_as_ended()
    {
        var (before, run) = (default(RunDirectory), new RunDirectory(_next.Path));
        var former = await Spare(spec => Checkpointing(spec, before = new RunDirectory(Directory.CreateDirectory(_first.File($"{Guid.NewGuid()}")).FullName)));
        var next = _spares.Launch(Checkpointing(_next.Spec($"read x < {_go.Path}; exit 9"), run));
        var pid = await next.Started;
        next.Dispose();

        Assert.Equal(0, (await (await TaskLauncherClient.Attach(before!, CancellationToken.None)).Exited).ExitCode);
        var found = await TaskLauncherClient.Attach(run, CancellationToken.None);
        Assert.Equal((former.LauncherPid, pid), (next.LauncherPid, await found.Started));
        _go.WriteLine("go");
        Assert.Equal(9, (await found.Exited).ExitCode);
        await next.Exited;
    }

    [Fact]
    public async Task A_launcher_that_has_taken_the_groups_of_a_user_starts_nothing_for_another()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "another user needs root");
        var former = await Spare(spec => spec with { Account = new UserAccount("root", 0, 0, [4242]) });
        var next = _spares.Launch(_next.Spec("id -G"));
        await next.Exited;

        Assert.NotEqual(former.LauncherPid, next.LauncherPid);
        Assert.DoesNotContain("4242", _next.Stdout, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_directory_that_is_not_there_is_named()
    {
        await Spare();
        var exit = await _spares.Launch(_next.Spec("true") with { WorkingDirectory = "/no/such" }).Exited;
        Assert.Contains("cannot start in /no/such", exit.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_spare_one_that_has_died_is_passed_over()
    {
        var former = await Spare();
        Assert.Equal(0, LauncherSandbox.Signal(former.LauncherPid, 9));
        await Eventually.Holds("all its threads have ended", () => Directory.GetDirectories($"/proc/{former.LauncherPid}/task").Length == 1
            && File.ReadAllText($"/proc/{former.LauncherPid}/stat").Contains(") Z", StringComparison.Ordinal));

        Assert.Equal(3, (await _spares.Launch(_next.Spec("exit 3")).Exited).ExitCode);
        Assert.False(IsThere(former));
    }

    [Fact]
    public async Task None_stays_when_the_stream_is_over_or_after_a_command_that_ran_alone()
    {
        var former = await Spare();
        _time.Advance(SparesService<IdleLauncher>.Patience);
        Assert.False(IsThere(former));

        var alone = _spares.Launch(_next.Spec("true"));
        await alone.Exited;
        Assert.False(IsThere(alone));
    }

    [Fact]
    public async Task None_stays_after_a_command_whose_time_would_count_as_that_of_the_next()
    {
        // Fields 14 and 15 are its own ticks.
        var former = await InAStream(_first.Spec($"read x < {_go.Path}; while read -r s < /proc/$$/stat; set -- $s; [ $((${{14}} + ${{15}})) -lt 3 ]; do :; done"));
        Assert.False(IsThere(former));
    }

    [Fact]
    public async Task None_stays_that_could_not_leave_its_status_for_a_restarted_agent_would_wait_for_it()
    {
        Directory.CreateDirectory(_next.File("status~new"));
        Assert.False(IsThere(await InAStream(Checkpointing(_first.Spec($"read x < {_go.Path}"), new RunDirectory(_next.Path)))));
    }

    private static bool IsThere(LaunchedTask task) => Directory.Exists($"/proc/{task.LauncherPid}");

    private static LaunchSpec Checkpointing(LaunchSpec spec, RunDirectory run) => spec with { RunDirectory = run, RecoveryTimeout = TimeSpan.FromMinutes(10) };

    /// <summary>A task whose launcher waits for the next. On a busy machine even a bare shell may use too much time for that.</summary>
    private async Task<LaunchedTask> Spare(Func<LaunchSpec, LaunchSpec>? change = null)
    {
        LaunchedTask task = null!;
        var spec = _first.Spec($"read x < {_go.Path}");
        await Eventually.Holds("a launcher stays", async () => IsThere(task = await InAStream(change?.Invoke(spec) ?? spec)));
        return task;
    }

    /// <summary>Runs a command that waits for its word, while another is launched that leaves nothing.</summary>
    private async Task<LaunchedTask> InAStream(LaunchSpec spec)
    {
        var task = _spares.Launch(spec);
        var other = _spares.Launch(_first.Spec("exec sleep 600"));
        other.Kill(TimeSpan.Zero);
        await other.Exited;
        _go.WriteLine("go");
        Assert.Equal(0, (await task.Exited).ExitCode);
        return task;
    }
}
