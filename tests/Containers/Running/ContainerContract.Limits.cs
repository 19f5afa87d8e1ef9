using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Containers.Running;

/// <remarks>What a container may use, measured inside.</remarks>
public abstract partial class ContainerContract
{
    [Fact]
    public async Task Who_uses_more_memory_than_it_has_is_killed_and_the_reason_is_told()
    {
        var task = await Launched("head -c 200000000 /dev/zero | tail", "cpus:0.5;mem:32");

        var termination = await Program.Termination(task);

        Assert.True(termination.Killed);
        Assert.Equal("Memory limit exceeded: Requested: 32MB", termination.Message);
    }

    [Fact]
    public async Task Limits_hold_inside_and_change_with_the_resources()
    {
        var task = await Launched("cat /sys/fs/cgroup/memory/memory.limit_in_bytes /sys/fs/cgroup/cpu/cpu.shares 2>/dev/null || cat /sys/fs/cgroup/memory.max; sleep 1000", "cpus:0.5;mem:64");
        await Eventually.Holds("the limits are read", () => File.ReadLines(task.Directory + "/stdout").Any());

        Assert.Equal("67108864", (await Lines(task, "stdout"))[0]);
        var before = (await Program.Usage(task)).Message(ResourceStatisticsCodec.Instance);
        Assert.Equal(0, (await Program.Update(task, "cpus:1;mem:128")).Code);
        var after = (await Program.Usage(task)).Message(ResourceStatisticsCodec.Instance);

        Assert.Equal((64UL << 20, 128UL << 20), (before.MemLimitBytes, after.MemLimitBytes));
        Assert.True(after.MemRssBytes > 0);
        Assert.True(after.MemTotalBytes > 0);
        Assert.NotNull(after.CpusUserTimeSecs);
    }

    [Fact]
    public async Task Shares_and_quota_of_cpus_are_seen_inside_and_change_with_the_resources()
    {
        const string Quota = "quota() { cat cpu.cfs_quota_us 2>/dev/null || cat cpu.max; }", Share = "cat cpu.shares 2>/dev/null || cat cpu.weight";
        var program = new ContainerizerProgram(Program.WorkDirectory, [.. Flags, "--cpu_quota=true"]);
        var task = ContainerizerProgram.Launch(Program.NewSandbox(), Command(
            $"cd /sys/fs/cgroup/cpu 2>/dev/null || cd /sys/fs/cgroup; {Quota}; {Share}; quota; while quota | grep -q ^50000; do sleep 0.1; done; quota"));

        Assert.Equal("", (await program.Launch(task)).Errors);
        await Eventually.Holds("the limits are read", () => File.ReadLines(task.Directory + "/stdout").Count() == 2);
        Assert.Equal(0, (await program.Update(task, "cpus:1;mem:64")).Code);

        Assert.Equal(0, (await program.Termination(task)).Status);
        var lines = (await Lines(task, "stdout")).Select(line => line.Split(' ')[0]).ToArray();
        // 512 shares are a weight of 20 under Docker, and of 50 under the OCI backend, in version 2 of cgroups.
        Assert.Contains(lines[0], (string[])["512", Flags.Contains("--backend=oci") ? "50" : "20"]);
        Assert.Equal(["50000", "100000"], lines[1..]);
    }
}
