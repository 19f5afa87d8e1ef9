using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Volumes.VolumeCluster;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

/// <summary>This test restores its cluster and loses a machine quickly, so it shares no cluster.</summary>
public sealed class RivalVolumeTests
{
    [Fact]
    [Trait("Invariant", "11 unknown is not no")]
    public async Task A_restored_cluster_asks_which_volume_to_use_when_a_lost_machine_returns()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        await using var cluster = new VolumeCluster { SiloFlags = "--slave_ping_timeout=2secs --max_slave_ping_timeouts=5" };
        await cluster.InitializeAsync();
        var mesos = cluster.Mesos;
        await cluster.Ada("service run -", Service("db", "date > data/started; exec sleep 100000", cluster.Backup("db", "stop: false")));
        var old = await cluster.Copy("db");
        await cluster.Ada("volumes backup db#0");
        await mesos.Run("backup --work_dir=silo before-the-loss");

        await cluster.Agent(old.Host).Kill9();
        await cluster.Ada($"volumes restore db#0 {OtherThan(old.Host)}");
        var restored = await cluster.Copy("db");
        await Eventually.Holds("the new volume has no mark", () => cluster.VolumesOn(restored.Host, "db").Length == 1);
        await cluster.Ada("service scale db 0");

        await cluster.Silo.Kill9();
        await cluster.Shell("mkdir lost; find silo -mindepth 1 -maxdepth 1 ! -name security -exec mv -t lost {} +");
        await mesos.Run("restore before-the-loss --work_dir=silo");
        await cluster.StartSilo();
        await cluster.StartAgent(old.Host);

        var (oldId, newId) = (Path.GetFileName(old.Directory), Path.GetFileName(restored.Directory));
        await Eventually.Holds(
            "the status asks", async () => (await mesos.Try("status", "ada")).Printed.Contains(newId, StringComparison.Ordinal));
        Assert.Contains($"{oldId} on {old.Host}", (await mesos.Try("status", "ada")).Printed, StringComparison.Ordinal);
        Assert.Matches($@"{oldId} .* /db#0 \(disputed\)", await cluster.Ada("volumes"));
        Assert.NotEqual(0, (await mesos.Try($"volumes keep '{newId}'", "bob")).Code);
        await Eventually.Holds("the choice is taken", async () => (await mesos.Try($"volumes keep '{newId}'", "ada")).Code == 0);

        Assert.Equal(restored.Directory, (await cluster.Copy("db")).Directory);
        Assert.Matches($@"{oldId} .* /db#0 \(replaced\)", await cluster.Ada("volumes"));
    }
}
