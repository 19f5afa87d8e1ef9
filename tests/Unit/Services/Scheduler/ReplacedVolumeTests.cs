using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Tests.Unit.Services.Scheduler.VolumeWorld;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class ReplacedVolumeTests
{
    private readonly VolumeWorld _world = new("cpus:4;mem:64;disk:100");
    private readonly ServiceTask _old;

    /// <summary>The copy goes on with an empty volume, which stands for a restored one.</summary>
    public ReplacedVolumeTests()
    {
        _world.Put(Owned("ann"));
        _old = _world.Db.Tasks[0];
        _world.Put(Owned("ann") with { Instances = 0 });
        _world.Ask(_ =>
        {
            _world.Machine.State.Orphans.Replace(_world.Machine.State.Services.Copies[_old.InstanceId]);
            return new();
        });
        _world.Put(Owned("ann"));
    }

    [Fact]
    public void A_service_lists_its_replaced_volume_until_that_is_destroyed()
    {
        _world.FailOver();
        Assert.Equal<string>(_old.VolumeIds, Assert.Single(_world.Db.Replaced).VolumeIds);

        var volume = _world.Volumes.Single(one => one.Disk!.Persistence!.Id == _old.VolumeIds[0]);
        _world.Apply("m0", OfferOperation.Destroy(Resources.Of(volume)));
        _world.Pass(10);

        Assert.Empty(_world.Db.Replaced);
        Assert.Single(_world.Volumes);
    }

    [Theory, InlineData(false, 0), InlineData(true, 3)]
    public void Replaced_volumes_go_with_their_service_only_if_its_volumes_do(bool keepsVolumes, int left)
    {
        _world.Change(new() { Edits = [new() { Id = "/db" }], KeepsVolumes = keepsVolumes });

        Assert.Equal(left, _world.Volumes.Count());
    }

    [Fact]
    public void Another_team_that_takes_the_name_neither_gets_nor_destroys_the_replaced_volume()
    {
        var current = _world.Db.Tasks[0].VolumeIds[0];
        _world.Change(new() { Edits = [new() { Id = "/db" }], KeepsVolumes = true });
        _world.Apply("m0", OfferOperation.Destroy(Resources.Of(_world.Volumes.Single(one => one.Disk!.Persistence!.Id == current))));
        _world.Pass(10);

        _world.Change(new() { Edits = [new() { Id = "/db", Definition = Owned("bob") }], Principal = "bob" });
        Assert.Empty(_world.Db.Replaced);
        _world.Change(new() { Edits = [new() { Id = "/db" }], Principal = "bob" });

        Assert.Contains(_world.Volumes, one => one.Disk!.Persistence!.Id == _old.VolumeIds[0]);
    }

    private static ServiceDefinition Owned(string user) => Database(10) with { Task = Database().Task with { User = user } };
}
