using System.Diagnostics;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Machines;
using MesosOrleans.Flags;
using MesosOrleans.Machines;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MesosOrleans.Tests.Unit.Machines;

/// <summary>Actions and probes as real processes.</summary>
public sealed class MachineProgramsTests : IDisposable
{
    private static readonly TimeSpan Ample = TimeSpan.FromMinutes(2);

    private static readonly ActionOrder Order =
        new() { Id = Guid.NewGuid(), Action = "fix", Machine = "a", Reason = "$(echo no); 'x'", Timeout = Ample };

    private readonly TemporaryFolder _folder = new();

    private string Programs => Path.Combine(_folder.Path, "my programs");

    private string Work => Path.Combine(_folder.Path, "work dir");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("true", "Succeeded", "succeeded")]
    [InlineData("echo first; echo \"$ACTION_MACHINE $ACTION_REASON\" >&2; exit 3", "Failed", "exited with 3: a $(echo no); 'x'")]
    [InlineData("kill -9 $$", "Unknown", "was interrupted, so its outcome is unknown")]
    public async Task An_action_runs_once_and_a_restarted_runner_learns_its_end(string body, string outcome, string message)
    {
        ShellScript.Write(Programs, "fix", $"echo run >>../runs; until [ -e ../go ]; do sleep 0.02; done; {body}");
        var (runner, runs) = (Runner(), Path.Combine(_folder.Path, "runs"));
        var running = runner.Start(Order);
        await Eventually.Holds("the action has begun", () => File.Exists(runs));

        Assert.Equal(ActionOutcome.Running, Runner().Status(Order.Id).Outcome);
        Directory.CreateDirectory(Path.Combine(_folder.Path, "go"));
        var expected = new ActionStatus(Order.Id, Enum.Parse<ActionOutcome>(outcome), message);
        Assert.Equal([expected, expected, expected], [await running, await runner.Start(Order), Runner().Status(Order.Id)]);
        Assert.Single(File.ReadLines(runs));
    }

    [Fact]
    public async Task Programs_are_killed_at_their_timeout()
    {
        ShellScript.Write(Programs, "fix", "sleep 1000");
        var timeout = TimeSpan.FromMilliseconds(200);

        Assert.Equal("timed out and was killed", (await Runner().Start(Order with { Timeout = timeout })).Message);
        Assert.Equal("probe:fix Unknown timed out", (await Probe(timeout))[1]);
    }

    [Fact]
    public async Task Only_a_name_in_the_directory_is_an_action()
    {
        ShellScript.Write(Programs, "fix", "true");
        ShellScript.Write(_folder.Path, "outside", "true");

        Assert.Equal("is not in the directory of actions", (await Runner().Start(Order with { Action = "../outside" })).Message);
        Assert.Equal(ActionOutcome.Unknown, Runner().Status(Order.Id).Outcome);
    }

    [Theory, InlineData("rw", "full"), InlineData("ro", "read-only")]
    public async Task A_bad_disk_is_an_error_and_does_not_keep_an_action_from_running(string mode, string problem)
    {
        ShellScript.Write(Programs, "fix", "echo cleaning");
        using var disk = new SmallDisk(Work);
        disk.Fill("data", inodes: false);
        await Eventually.Holds("no child process holds the filler open", () =>
        {
            using var mount = Process.Start("mount", ["-o", $"remount,{mode}", Work]);
            mount.WaitForExit();
            return mount.ExitCode == 0;
        });

        Assert.Equal($"disk Error the disk of the work directory is {problem}", (await Probe(Ample))[0]);
        Assert.Equal(ActionOutcome.Succeeded, (await Runner().Start(Order)).Outcome);
    }

    [Fact]
    public async Task A_probes_exit_code_is_its_level_and_its_first_line_the_message()
    {
        ShellScript.Write(Programs, "bad", "echo no route >&2; seq 100000; exit 1");
        ShellScript.Write(Programs, "bad~", "exit 1");
        ShellScript.Write(Programs, "broken", "exit 7");
        ShellScript.Write(Programs, "good", "echo fine");

        Assert.Equal(
            ["disk Ok ", "probe:bad Error no route", "probe:broken Unknown exited with 7", "probe:good Ok fine"], await Probe(Ample));
    }

    [Fact]
    public async Task A_probe_that_a_signal_ends_or_that_leaves_a_child_is_answered()
    {
        ShellScript.Write(Programs, "killed", "kill -9 $$");
        ShellScript.Write(Programs, "parent", "echo fine; sleep 1000 &");

        Assert.Equal(["disk Ok ", "probe:killed Unknown exited with 137", "probe:parent Ok fine"], await Probe(Ample));
    }

    [Theory]
    [InlineData("max_machines_out", "0")]
    [InlineData("max_machines_out", "101%")]
    [InlineData("max_machines_out_per", "rack")]
    [InlineData("repair_actions", "/bin/true")]
    [InlineData("silo_actions_dir", "/no/such/directory")]
    public void A_bad_flag_value_is_named(string flag, string value) => Assert.StartsWith(
        $"'{value}' is ", Assert.Throws<FormatException>(() => MachineFlags.OfSilo.Single(one => one.Name == flag).Convert(value)).Message,
        StringComparison.Ordinal);

    private ActionRunner Runner() => new(new(Programs), Work);

    private async Task<string[]> Probe(TimeSpan timeout)
    {
        var launcher = new TaskLauncherClient(NullLogger<TaskLauncherClient>.Instance);
        var results = await new MachineProbes(launcher, new(Programs), Work, timeout, TimeProvider.System).Run();
        return [.. results.Select(seen => $"{seen.Monitor} {seen.Level} {seen.Message}")];
    }
}
