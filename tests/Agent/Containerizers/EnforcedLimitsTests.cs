using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Agent.Containerizers;

public sealed class EnforcedLimitsTests
{
    [Fact]
    public async Task Cgroups_follow_the_limits_up_and_back_to_the_request()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "cgroups need root");
        await using var scene = new ContainerScene("cgroups/cpu,cgroups/mem");
        var container = await scene.Launch(scene.Spec("exec sleep 600") with { Limits = new ResourceLimits(1.5, 128) });
        Assert.Matches("^150000.* 134217728$", Limits());
        Assert.Matches(@"^[1-9]\d\d", await File.ReadAllTextAsync($"/proc/{container.Pid}/oom_score_adj"));

        await container.Update(Resources.Parse("cpus:1;mem:64"), new ResourceLimits(2, double.PositiveInfinity), CancellationToken.None);
        Assert.Matches(@"^200000.* (max|\d{19})$", Limits());

        await container.Update(Resources.Parse("cpus:1;mem:64"), default, CancellationToken.None);
        Assert.Matches("^(-1|max).* 67108864$", Limits());

        string Limits() => scene.Controls(container, "cpu", scene.Layout.Version == CgroupVersion.V1 ? "cpu.cfs_quota_us" : "cpu.max")
            + " " + scene.Controls(container, "memory", KernelCgroups.HardLimit(scene.Layout));
    }

    [Fact]
    public async Task Rlimits_bind_the_command_and_not_the_next_one()
    {
        await using var scene = new ContainerScene("posix/cpu");
        var openFiles = new ProcessLimit { Type = ProcessLimitType.Nofile, Soft = 8, Hard = 9 };
        var asked = new ContainerInfo { Type = ContainerType.Mesos, RlimitInfo = [openFiles] };

        var limited = await scene.Launch(scene.Spec("ulimit -Sn; ulimit -Hn") with { Container = asked });
        await limited.Ended;
        var next = await scene.Launch("ulimit -Hn");
        await next.Ended;

        Assert.Equal("8\n9\n", scene.Output(limited));
        Assert.Matches(@"^\d{3,}$", scene.Output(next));
    }
}
