using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Agent.Launcher;

/// <summary>The agent's tools as real processes.</summary>
public sealed class ProgramClientTests : IDisposable
{
    /// <summary>Far more than a pipe holds.</summary>
    private const int Much = 1_000_000;

    private readonly LauncherSandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public async Task A_tool_may_fill_both_outputs_before_it_reads_a_large_input()
    {
        var script = $"head -c {Much} /dev/zero >&2; head -c {Much} /dev/zero; wc -c; exit 3";

        var (exit, output, errors) = await Capture(script, new string('i', Much), 2 * Much);

        Assert.Equal(3, exit.ExitCode);
        Assert.Equal(Much, errors.Length);
        Assert.Equal($"{Much}\n", output[Much..]);
    }

    [Fact]
    public async Task Output_beyond_the_limit_is_dropped_and_the_tool_still_ends_well()
    {
        var (exit, output, errors) = await Capture($"seq {Much} && seq {Much} >&2", maxBytes: 5);

        Assert.Equal((0, "1\n2\n3", "1\n2\n3"), (exit.ExitCode, output, errors));
    }

    [Fact]
    public async Task A_tool_need_not_read_its_input() =>
        Assert.Equal("done\n", (await Capture("echo done", new string('i', Much))).Output);

    [Fact]
    public async Task A_child_that_keeps_the_output_open_is_killed_and_delays_nothing()
    {
        var (exit, output, _) = await Capture("setsid sleep 1000 & echo $!");

        Assert.Equal(0, exit.ExitCode);
        Assert.False(Directory.Exists($"/proc/{output.Trim()}"));
    }

    [Fact]
    public async Task A_tool_that_hangs_and_ignores_SIGTERM_is_gone_with_its_children_after_a_cancellation()
    {
        using var cancel = new CancellationTokenSource();
        var running = Capture("trap '' TERM; sleep 1000 & echo $$ $! >draft; mv draft pids; wait", new string('i', Much), 1, cancel);
        await Eventually.Holds("the tool has started its child", () => File.Exists(_sandbox.File("pids")));

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        var pids = await File.ReadAllTextAsync(_sandbox.File("pids"));
        Assert.All(pids.Trim().Split(' '), pid => Assert.False(Directory.Exists($"/proc/{pid}")));
    }

    [Fact]
    public async Task A_missing_tool_is_named()
    {
        var failure = await Assert.ThrowsAsync<LaunchFailedException>(
            () => Client().Capture(["no-such-tool"], _sandbox.Path, "", 1, CancellationToken.None));

        Assert.Contains("no-such-tool", failure.Message, StringComparison.Ordinal);
    }

    private ProgramClient Client() => new(_sandbox.Launcher, new Dictionary<string, string>());

    private Task<ProgramOutput> Capture(string script, string input = "", int maxBytes = Much, CancellationTokenSource? cancel = null) =>
        Client().Capture(["sh", "-c", script], _sandbox.Path, input, maxBytes, cancel?.Token ?? TestContext.Current.CancellationToken);
}
