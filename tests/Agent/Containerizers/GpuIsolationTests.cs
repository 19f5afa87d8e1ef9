using MesosOrleans.AgentHost.Gpus;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MesosOrleans.Tests.Agent.Containerizers;

public sealed class GpuIsolationTests
{
    [Fact, Trait(KernelCgroups.Trait, KernelCgroups.Core)]
    public async Task The_kernel_denies_a_task_every_GPU_but_its_own_whatever_its_variables_say()
    {
        using var gpus = await StandInGpus.Create(3);
        await using var scene = new ContainerScene("gpu/nvidia", gpus.AgentFlag, "--nvidia_gpu_devices=1,2");
        var command = $"export CUDA_VISIBLE_DEVICES=0,1,2; {gpus.Probe}; cat {gpus.Folder}/nvidia0 2>&1; head -c1 /dev/zero | wc -c";

        var one = await scene.Launch(GpuGrant.Apply(scene.Spec(command), [CdiGpus.Find([gpus.Folder])[1]], NullLogger.Instance));
        var none = await scene.Launch(command);
        await Task.WhenAll(one.Ended, none.Ended);

        Assert.Matches("^gpus=1,\n.*Operation not permitted\n1\n$", scene.Output(one));
        Assert.Matches("^gpus=\n.*Operation not permitted\n1\n$", scene.Output(none));
        Assert.False(Directory.Exists(scene.Layout.Of("devices", one.Id)));
    }
}
