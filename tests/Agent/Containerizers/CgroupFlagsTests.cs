using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Agent.Containerizers;

public sealed class CgroupFlagsTests
{
    [Fact]
    public async Task The_swap_limit_follows_the_memory_limit_up_and_down()
    {
        await using var scene = new ContainerScene("cgroups/mem", "--cgroups_limit_swap");
        var memory = new CgroupMemory(scene.Layout.Version);
        var container = await scene.Launch("sleep 1000", "mem:64");

        foreach (var megabytes in new[] { 64, 128, 48 })
        {
            await container.Update(Resources.Parse($"mem:{megabytes}"), default, CancellationToken.None);
            var swap = memory.Version == CgroupVersion.V1 ? megabytes << 20 : 0;
            Assert.Equal($"{megabytes << 20} {swap}", scene.Controls(container, "memory", memory.HardLimitFile, memory.SwapLimitFile));
        }
    }

    [Fact]
    public async Task The_linux_launcher_puts_a_task_in_a_cgroup_without_a_cgroup_isolator()
    {
        await using var scene = new ContainerScene("posix/cpu", "--launcher=linux");
        var container = await scene.Launch("cat /proc/self/cgroup");

        await container.Ended;

        Assert.Contains(container.Id.Value, scene.Output(container), StringComparison.Ordinal);
    }
}
