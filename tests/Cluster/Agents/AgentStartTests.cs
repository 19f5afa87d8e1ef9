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
        // The recovery lasts until the folder is removed. It cannot watch its parent, which may be gone before the shell starts.
        await using var agent = Start("while [ -e \"$0\" ]; do sleep 0.1; done");

        Assert.Contains(_master, await agent.Says("Waiting for a master"), StringComparison.Ordinal);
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
    public async Task An_agent_opens_what_an_earlier_one_made_under_a_strict_umask_but_no_sandbox_or_volume()
    {
        var work = $"{_folder.Path}/agent";
        string[] owned = [$"{work}/slaves/s/frameworks/f/executors/e/runs/c", $"{work}/volumes/roles/r/v"];
        await using var mkdir = TestProgram.StartCommand([.. TestProgram.StrictUmask, "mkdir", "-p", .. owned]);
        await mkdir.Exit();

        await using var agent = TestProgram.Start("AgentHost", $"--master={_master}", "--port=0", $"--work_dir={work}");
        await Task.WhenAll(agent.Says("chmod go+x"), agent.Says("Waiting for a master"));

        var closed = Directory.GetDirectories(work, "*", SearchOption.AllDirectories)
            .Where(one => owned.Any(path => path.StartsWith(one, StringComparison.Ordinal)))
            .Where(one => !File.GetUnixFileMode(one).HasFlag(UnixFileMode.OtherExecute));
        Assert.Equal(owned, closed.Order());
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
