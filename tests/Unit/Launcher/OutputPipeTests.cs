using MesosOrleans.AgentHost.Containerizers.Mesos;
using Xunit;

namespace MesosOrleans.Tests.Unit.Launcher;

public sealed class OutputPipeTests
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
}
