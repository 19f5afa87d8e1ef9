using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Linux;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Containerizers;

public sealed class IsolatorRulesTests
{
    [Theory]
    [InlineData("process", "posix/cpu,posix/mem")]
    [InlineData("cgroups", "cgroups/cpu,cgroups/mem")]
    [InlineData("cgroups,cgroups/cpu,posix/disk", "cgroups/cpu,cgroups/mem,posix/disk")]
    public void The_old_words_of_Mesos_mean_two_isolators_each(string given, string meant) =>
        Assert.Equal(meant, string.Join(',', IsolatorSet.NamesOf(given.Split(','))));

    [Fact]
    public void The_usage_of_a_tree_holds_every_process_once()
    {
        var forest = new ProcessForest(
        [
            Process(1, 0, 1000, 1000, 0), Process(10, 1, 7, 7, 100), Process(11, 10, 1, 2, 20), Process(12, 11, 4, 8, 0), Process(20, 1, 500, 500, 0),
        ]);
        Assert.Equal(new ProcessUsage(1 + 4 + 100 + 20, 2 + 8, 20), ProcessUsage.Below(forest, 10));
        Assert.Equal(default, ProcessUsage.Below(forest, 99));
    }

    [Fact]
    public void A_volume_is_mounted_after_the_one_that_it_lies_in()
    {
        var inner = With("/srv/db/data", "data", VolumeMode.Ro);
        var both = inner with { Volumes = inner.Volumes.AddRange(With("/srv//db/", "/home/db").Volumes) };

        Assert.Equal(
            [new("/home/db", "/srv//db/"), new("data", "/srv/db/data") { IsReadOnly = true, IsNested = true }],
            SharedVolumes.Of(both, "/s"));
    }

    [Theory]
    [InlineData("../other", "/tmp", VolumeMode.Rw, "leaves the sandbox")]
    [InlineData("tmp", "../tmp", VolumeMode.Rw, "leaves the sandbox")]
    [InlineData(null, "/tmp", VolumeMode.Rw, "host_path")]
    public void A_volume_that_cannot_be_given_is_refused_by_its_paths(string? host, string container, VolumeMode mode, string why)
    {
        var refusal = Assert.Throws<IsolatorException>(() => SharedVolumes.Of(With(container, host, mode), "/s"));
        Assert.Contains($"'{container}' and host_path '{host}'", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }

    private static ProcessStat Process(int pid, int parent, long user, long system, long reaped) => new(pid, parent, 0, user, system, reaped, 0, 0, 10);

    private static ContainerInfo With(string container, string? host, VolumeMode mode = VolumeMode.Rw) => new()
    {
        Type = ContainerType.Mesos,
        Volumes = [new Volume { ContainerPath = container, HostPath = host, Mode = mode }],
    };
}
