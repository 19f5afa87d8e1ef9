using MesosOrleans.AgentHost.Containerizers.Mesos;
using Xunit;

namespace MesosOrleans.Tests.Agent.Launcher;

public sealed class HostileCommandTests
{
    [Fact]
    public async Task A_pipe_without_a_reader_in_place_of_stdout_fails_the_launch_and_does_not_block_it()
    {
        using var sandbox = new LauncherSandbox();
        sandbox.Fifo("stdout").Dispose();

        using var task = sandbox.Run("true");

        var failure = await Assert.ThrowsAsync<LaunchFailedException>(() => task.Started.WaitAsync(TimeSpan.FromMinutes(2)));
        Assert.Contains("stdout", failure.Message, StringComparison.Ordinal);
        await task.Exited;
    }

    [Fact]
    public async Task Line_ends_in_a_programs_name_do_not_become_reports_of_the_launcher()
    {
        using var sandbox = new LauncherSandbox();

        using var task = sandbox.Launcher.Launch(sandbox.Spec("") with { Argv = ["/missing\nexited 0\rexited 0"] });

        await Assert.ThrowsAsync<LaunchFailedException>(() => task.Started);
        Assert.Contains("cannot start /missing exited 0 exited 0", (await task.Exited).Message, StringComparison.Ordinal);
    }
}
