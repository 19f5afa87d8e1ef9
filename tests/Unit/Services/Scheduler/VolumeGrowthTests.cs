using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Tests.Unit.Services.Scheduler.VolumeWorld;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class VolumeGrowthTests
{
    private const string Agent = "cpus:4;mem:64;disk:100";

    [Theory]
    [InlineData(Agent)]
    [InlineData("cpus(services):4;mem(services):64;disk(services):100")]
    public void Volumes_grow_in_place_with_the_rest_of_the_copy(string agent)
    {
        var world = new VolumeWorld(agent);
        world.Put(Database(10, 10, 10));
        var ids = world.Db.Tasks[0].VolumeIds;

        var larger = Database(30, 10, 20.5);
        var result = world.Put(larger with { Task = larger.Task with { Cpus = 2, Disk = 5 } });

        Assert.Equal(DeploymentState.Succeeded, world.Outcome(result).State);
        Assert.Equal<string>(ids, world.Db.Tasks[0].VolumeIds);
        Assert.Equal([30, 10, 20.5], SizesOf(Assert.Single(world.Running).Resources.Volumes.List));
        Assert.Equal(2, world.Launches.Count);
    }

    [Fact]
    public void A_copy_keeps_running_and_says_why_if_its_agent_has_no_disk_for_the_growth()
    {
        var world = new VolumeWorld(Agent);
        world.Put(Database(10));
        world.Totals["m1"] = Resources.Parse("cpus:4;mem:64;disk:1000");

        var result = world.Put(Database(101), seconds: 20);
        Assert.Contains("m0 has not offered room for its replacement, which needs another 91 MB of disk", world.Db.HoldReason);
        world.Pass(60);

        Assert.Contains("91 MB of disk to grow the volume 'data0'", world.Outcome(result).Message);
        Assert.Equal(10, world.Db.Definition.Volumes[0].Size);
        Assert.Equal(world.Launches, world.Running);
    }

    [Fact]
    public void The_former_version_returns_if_the_disk_is_taken_after_the_copy_has_stopped()
    {
        var world = new VolumeWorld(Agent);
        world.Put(Database(10));
        world.Put(Database(90) with { Update = Database().Update with { DeadlineSeconds = null } }, seconds: 0);
        while (world.Db.Stopping.IsEmpty) world.Pass(1);

        world.Totals["m0"] -= Resources.Parse("disk:50");
        world.Pass(60);

        Assert.Equal([10], SizesOf(Assert.Single(world.Running).Resources.Volumes.List));
        Assert.Equal(2, world.Launches.Count);
        Assert.Contains("80 MB of disk to grow", world.Db.HoldReason);

        // No volume has the size that is given up.
        Assert.Equal(DeploymentState.Succeeded, world.Outcome(world.Put(Database(40))).State);
        Assert.Equal([40], SizesOf(world.Volumes));
    }

    [Fact]
    public void A_smaller_size_is_refused_but_a_rollback_keeps_the_larger_volume()
    {
        var world = new VolumeWorld(Agent);
        world.Put(Database(10));
        world.Put(Database(30));

        Assert.Contains("'data0' of /db cannot shrink from 30 to 10 MB", world.Put(Database(10)).Message);
        var result = world.Put(ServiceRollback.Previous(world.Db.Definition, world.Snapshot.Services["/db"].Versions)!);

        Assert.Equal(DeploymentState.Succeeded, world.Outcome(result).State);
        Assert.Equal([30], SizesOf(Assert.Single(world.Running).Resources.Volumes.List));
        Assert.Null(world.Put(Database(10)).Refusal);
        var copy = world.Machine.State.Services.Services["/db"].HolderOf(0);
        Assert.Equal(30, VolumeGrowth.SizesToHold(copy, world.Db.Definition)[0].Size);
    }

    [Fact]
    public void An_automatic_revert_keeps_the_larger_volume()
    {
        var world = new VolumeWorld(Agent);
        world.Put(Database(10));

        // Nothing reports the result of this check.
        var result = world.Put(Database(30) with { HealthChecks = [new() { Protocol = ProbeProtocol.Command, Command = "no" }] }, 120);

        Assert.NotNull(world.Outcome(result).RevertedBy);
        Assert.Equal(10, world.Db.Definition.Volumes[0].Size);
        Assert.Equal(world.Db.Definition.ConfigVersion, Assert.Single(world.Db.Tasks).ConfigVersion);
        Assert.Equal([30], SizesOf(world.Volumes));
    }

    [Theory]
    [InlineData(DiskSourceType.Path, 40, 40)]
    [InlineData(DiskSourceType.Mount, 50, 50)]
    [InlineData(DiskSourceType.Mount, 51, null)]
    public void A_volume_grows_only_within_its_own_disk(DiskSourceType source, int size, int? expected)
    {
        var world = new VolumeWorld(Agent);
        var type = source == DiskSourceType.Path ? PersistentVolumeType.Path : PersistentVolumeType.Mount;
        world.Totals["m0"] += Resources.Of(Resource.Scalar("disk", 50_000, Resource.AnyRole).WithSource(new(source, "/ssd")));
        world.Put(OnDisk(10));

        var result = world.Put(OnDisk(size));

        if (expected is null)
        {
            Assert.Contains("cannot grow beyond 50 MB", result.Message);
            return;
        }

        Assert.Equal(DeploymentState.Succeeded, world.Outcome(result).State);
        Assert.Equal([expected.Value], SizesOf(world.Volumes));

        ServiceDefinition OnDisk(int megabytes) => Database() with { Volumes = [Database(megabytes).Volumes[0] with { Type = type }] };
    }

    private static IEnumerable<double> SizesOf(IEnumerable<Resource> volumes) =>
        volumes.OrderBy(volume => volume.Disk!.Persistence!.Id, StringComparer.Ordinal).Select(volume => volume.Milli / 1000.0);
}
