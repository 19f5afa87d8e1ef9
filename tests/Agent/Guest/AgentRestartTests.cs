using MesosOrleans.Protocol;
using MesosOrleans.Tests.Agent.Containerizers;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Agent.Guest;

public sealed class AgentRestartTests : IAsyncDisposable
{
    private readonly string _root = $"mesos_test_{Guid.NewGuid():N}";

    [Fact, Trait(KernelCgroups.Trait, KernelCgroups.Core)]
    public async Task A_restarted_agent_process_reports_the_OOM_kill_of_a_task_that_it_recovered()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Cgroups need root.");
        string[] flags = ["--isolation=cgroups/cpu,cgroups/mem", $"--cgroups_root={_root}"];
        await using var cluster = await TestCluster.Start(0);
        var agent = await cluster.StartAgent(flags);
        using var gate = new Gate($"{cluster.Folder}/gate");
        await using var framework = await TestFramework.Subscribe(cluster.Master, new() { Name = "restart", Checkpoint = true });
        await framework.Launch(TestFramework.Command("t", $"{gate.Wait}; head -c 200000000 /dev/zero | tail", "cpus:1;mem:32"));
        await framework.Reaches("t", TaskState.Running);

        await agent.Kill9();
        await cluster.RestartAgent(0, flags);
        gate.Open();

        Assert.Equal(TaskStatusReason.ContainerLimitationMemory, (await framework.Reaches("t", TaskState.Failed)).Reason);
    }

    public async ValueTask DisposeAsync()
    {
        await using var removal = TestProgram.StartCommand(
            ["sh", "-c", $"find /sys/fs/cgroup/{_root} /sys/fs/cgroup/*/{_root} -depth -type d -delete"]);
        await removal.Exit();
    }
}
