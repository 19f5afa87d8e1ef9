using System.Net;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.Linux;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Agent.Launcher;

/// <summary>The ID of a process that has ended may belong to another team's task.</summary>
public sealed class ReusedProcessIdTests : IDisposable
{
    private readonly LauncherSandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public void A_recorded_ID_counts_only_with_its_start_time()
    {
        var pid = Environment.ProcessId;
        var started = ProcessStatStore.Read(pid)!.StartTime;
        File.WriteAllText(_sandbox.File("same"), $"{pid} {started}\n");
        File.WriteAllText(_sandbox.File("earlier"), $"{pid} {started - 1}\n");

        Assert.Equal(pid, LauncherStatusStore.LivingProcess(_sandbox.File("same")));
        Assert.Equal(0, LauncherStatusStore.LivingProcess(_sandbox.File("earlier")));
    }

    [Fact]
    public async Task A_check_does_not_enter_the_network_of_whoever_has_the_ID_now()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "namespaces need root");
        using var ready = _sandbox.Fifo("ready");
        using var task = _sandbox.Run("exec unshare --net sh -c 'echo $$ > ready; exec sleep 600'");
        var pid = await LauncherSandbox.ReadNumber(ready);
        var current = TaskNetwork.Parse($"{pid}");
        var ofEarlierProcess = current with { Holder = (pid, ProcessStatStore.Read(pid)!.StartTime - 1) };

        await current.ToReach(IPAddress.Loopback);
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => ofEarlierProcess.ToReach(IPAddress.Loopback));

        Assert.Contains("the task's process has ended", refusal.Message, StringComparison.Ordinal);
        task.Dispose();
        await task.Exited;
    }

    [Fact]
    public async Task A_container_knows_when_its_first_process_is_gone_so_that_no_session_enters_it()
    {
        using var go = _sandbox.Fifo("go");
        using var task = _sandbox.Run("read x < go");
        var spec = new ContainerSpec
        {
            Admission = Admission.OfAgentTool,
            Id = new("c"),
            FrameworkId = new("f"),
            ExecutorId = new("e"),
            Command = "",
            Directory = _sandbox.Path,
            Environment = new Dictionary<string, string>(),
            Resources = Resources.Empty,
        };
        var container = new MesosContainer(spec, await task.Started, task, [], TimeProvider.System);
        Assert.True(container.HasFirstProcess);

        await File.WriteAllTextAsync(_sandbox.File("go"), "go\n");
        await task.Exited;

        Assert.False(container.HasFirstProcess);
    }
}
