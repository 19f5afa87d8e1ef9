using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Volumes.VolumeCluster;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

/// <summary>A volume is saved when its disk is full, and restored on a disk that has no room for its holes.</summary>
public sealed class FullDiskBackupTests(VolumeCluster cluster) : IClassFixture<VolumeCluster>
{
    private const string Name = "cramped";

    [Fact]
    public async Task A_full_disk_still_gives_backups_and_exports_and_a_restore_fills_no_holes()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "a mount needs root");
        using var disk = new SmallDisk($"{cluster.Mesos.Folder}/{C}", megabytes: 300, inodes: 5000);
        await cluster.StartAgent(C, "env", "MESOS_PROBE_INTERVAL=1secs");
        var fields = $"constraints: [[hostname, IS, '{C}']], " + cluster.Backup(Name, "stop: true");
        await cluster.Ada("service run -", Service(Name, "exec sleep 100000", fields));
        var first = await cluster.Copy(Name);
        await cluster.Shell($"""
            cd '{first.Directory}'; mkdir sealed; echo head > sealed/image; truncate -s 400M sealed/image; echo tail >> sealed/image
            chown -R daemon: .; chmod 440 sealed/image; chmod 550 sealed
            """);
        var expected = await Describe(first.Directory);

        await cluster.Shell($"cat /dev/zero > {C}/filler || true");
        await Eventually.Holds(
            "the machine is sick", async () => (await cluster.Mesos.Run("machines")).Contains("is full", StringComparison.Ordinal));
        await cluster.Ada($"volumes backup {Name}#0");
        Assert.NotEqual(first.Task, (await cluster.Copy(Name)).Task);
        await cluster.Shell($"cat /dev/zero >> {C}/filler || true");
        await cluster.Ada($"volumes export {Name}#0 > {Name}.tar");

        Assert.Contains("./sealed/image", await cluster.Shell($"tar tf {Name}.tar"), StringComparison.Ordinal);
        Assert.InRange((long)(await cluster.Mesos.Json($"volumes backups {Name}", "ada"))[0]!["bytes"]!, 1, 1 << 20);

        await AssertNoStopWhileTheDiskFills();

        File.Delete($"{cluster.Mesos.Folder}/{C}/filler");
        await cluster.Ada($"volumes restore {Name}#0");

        var restored = (await cluster.Copy(Name)).Directory;
        Assert.NotEqual(first.Directory, restored);
        Assert.Equal(expected, await Describe(restored));
        await cluster.Ada($"service stop {Name} --destroy_volumes");
        cluster.Agent(C).Signal("TERM");
        await cluster.Agent(C).Exit();
    }

    /// <summary>A writer takes the room that the agent has freed for the helper that saves, which is the second.</summary>
    private async Task AssertNoStopWhileTheDiskFills()
    {
        var before = await cluster.Copy(Name);
        cluster.Hold("2");
        await cluster.Ada($"volumes backup {Name}#0 --no-wait");
        await cluster.Reached("2");
        await cluster.Shell($"cat /dev/zero >> {C}/filler || true");
        cluster.Release("2");

        var message = (string)(await cluster.Outcome(Name))["message"]!;
        Assert.True(message.Contains("keeps filling the disk", StringComparison.Ordinal), message);
        Assert.Equal(before, await cluster.Copy(Name));
    }

    private Task<string> Describe(string volume) =>
        cluster.Shell($"cd '{volume}'; stat -c '%n %U %a %s %b %y' sealed sealed/image; cksum sealed/image");
}
