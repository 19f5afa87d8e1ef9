using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MesosOrleans.Tests.Agent.Containerizers;

public sealed class SystemdSliceTests
{
    private const string Unified = "1 1 0:1 / /c rw - cgroup2 none rw";

    private const string Hybrid = """
        1 1 0:1 / /c/unified rw - cgroup2 none rw
        2 1 0:2 / /c/systemd rw - cgroup none rw,name=systemd
        3 1 0:3 / /c/cpu rw - cgroup none rw,cpu
        """;

    [Theory]
    [InlineData("0::/system.slice/a.service\n", Unified, "/c")]
    [InlineData("1:name=systemd:/system.slice/a.service\n", Hybrid, "/c/unified /c/systemd")]
    [InlineData("0::/user.slice/user@0.service/app.slice/terminal.scope\n", Unified, "")]
    public void Only_a_service_uses_the_hierarchies_of_systemd(string own, string mounts, string found) =>
        Assert.Equal(found, string.Join(' ', SystemdSlice.FindHierarchies(own, CgroupMounts.Parse(mounts), "/c")));

    [Fact]
    public void The_slice_is_left_out_beside_an_isolator_and_where_it_cannot_be_made()
    {
        using var folder = new TemporaryFolder();
        var isolation = LaunchIsolation.None with { Cgroups = [new($"{folder.Path}/v2/c", $"{folder.Path}/v2/launchers")] };

        Assert.Same(isolation, new SystemdSlice([$"{folder.Path}/v2", folder.File("file", "")], NullLogger.Instance).AddTo(isolation));
    }

    [Fact]
    public async Task Only_a_checkpointing_command_and_its_launcher_start_in_the_slice()
    {
        const string Count = $"cat /proc/$$/cgroup /proc/$PPID/cgroup | grep -c 'mesos_test_.*/{SystemdSlice.Name}'";
        await using var scene = new ContainerScene("posix/cpu");
        scene.Slice = new SystemdSlice([scene.Layout.RootOf("pids")], NullLogger.Instance);

        var (plain, kept) = (await scene.Launch(Count), await scene.Launch(scene.Checkpointing(Count)));

        await Task.WhenAll(plain.Ended, kept.Ended);
        Assert.Equal(("0\n", "2\n"), (scene.Output(plain), scene.Output(kept)));
    }
}
