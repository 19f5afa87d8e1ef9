using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>What of an agent's start comes before its recovery. An external containerizer is what recovery calls first; no master runs.</summary>
public sealed class AgentStartTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _master = $"127.0.0.1:{FreePorts.Next()}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_agent_looks_for_the_masters_while_it_still_recovers()
    {
        await using var agent = Start("exec tail --pid=$PPID -f /dev/null");

        Assert.Contains(_master, await agent.Says("Waiting for a master"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_agent_listens_for_executors_before_it_recovers()
    {
        await using var agent = Start($"test -S {_folder.Path}/agent/meta/executor.sock; echo $? > {_folder.Path}/found; exit 1");

        Assert.Equal(1, await agent.Exit());
        Assert.Equal("0\n", await File.ReadAllTextAsync($"{_folder.Path}/found", TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_clean_up_looks_for_no_master()
    {
        await using var agent = Start("exit 1", "--recover=cleanup");

        Assert.Equal(1, await agent.Exit());
        Assert.Contains("cannot recover", agent.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("Waiting for a master", agent.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_agent_warns_of_a_umask_that_keeps_other_users_out()
    {
        await using var agent = TestProgram.StartCommand(["/bin/sh", "-c", "umask 077; exec \"$@\"", "sh",
            "dotnet", TestProgram.PathOf("AgentHost"), $"--master={_master}", "--port=0", $"--work_dir={_folder.Path}/agent"]);

        Assert.Contains("umask 022", await agent.Says("umask 0077"), StringComparison.Ordinal);
    }

    private TestProgram Start(string recovery, params string[] flags)
    {
        var containerizer = _folder.File("containerizer", $"#!/bin/sh\n{recovery}\n");
        File.SetUnixFileMode(containerizer, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return TestProgram.Start(
            "AgentHost",
            [$"--master={_master}", "--port=0", $"--work_dir={_folder.Path}/agent", "--isolation=external", $"--containerizer_path={containerizer}", "--containerizer_timeout=10mins", .. flags]);
    }
}
