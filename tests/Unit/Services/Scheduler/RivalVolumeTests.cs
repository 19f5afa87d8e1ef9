using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Tests.Unit.Services.Scheduler.VolumeWorld;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

/// <summary>The copy has got a new volume on m1 while m0 was lost, so the old one has no mark. The backup knows only m0.</summary>
public sealed class RivalVolumeTests
{
    private const string Agent = "cpus:4;mem:64;disk:100";

    private readonly VolumeWorld _world = new(Agent);
    private readonly Dictionary<(string Kind, string Key), object> _backup;
    private readonly ServiceTask _old, _new;

    public RivalVolumeTests()
    {
        _world.Put(Database(10));
        _old = _world.Db.Tasks[0];
        _backup = _world.Backup();
        _world.Away.Add("m0");
        _world.Totals["m1"] = Resources.Parse(Agent);
        _world.Ask(_ =>
        {
            _world.Machine.State.Orphans.Replace(_world.Machine.State.Services.Copies[_old.InstanceId]);
            return new();
        });
        _new = _world.Db.Tasks[0];
    }

    private IEnumerable<string> Hosts => _world.Running.Select(task => task.SlaveId.Value);

    [Theory, InlineData("both run"), InlineData("neither runs"), InlineData("the old one starts first")]
    [Trait("Invariant", "11 unknown is not no")]
    public void The_copy_waits_and_the_status_names_both_volumes(string state)
    {
        Dispute(state);
        _world.FailOver();
        _world.Pass(60);

        Assert.Empty(_world.Running);
        var problem = Assert.Single(ProblemRules.Of(new(_world.Now) { Services = _world.Snapshot.View(null) }));
        Assert.Matches($"{_old.VolumeIds[0]} on m0 .* and {_new.VolumeIds[0]} on m1 .*mesos volumes keep.*volumes destroy", problem.Cause);
    }

    [Theory, InlineData("m0", "m1"), InlineData("m1", "m0")]
    public void The_copy_goes_on_once_a_person_destroys_one_volume(string unwanted, string kept)
    {
        Dispute("both run");

        _world.Apply(unwanted, OfferOperation.Destroy(_world.Totals[unwanted].Volumes));
        _world.Pass(30);

        Assert.Equal([kept], Hosts);
        Assert.Null(_world.Db.HoldReason);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_person_keeps_one_volume_and_the_other_stays_as_replaced(bool keepsOld)
    {
        Dispute("both run");
        var (kept, other) = keepsOld ? (_old, _new) : (_new, _old);
        _world.Away.Add(other.Host);

        Assert.Equal(ServiceRefusal.Forbidden, _world.Ask(book => book.Rivals.Keep(kept.InstanceId, "guest")).Refusal);
        Assert.Null(_world.Ask(book => book.Rivals.Keep(kept.InstanceId, null)).Refusal);
        Assert.Equal([kept.Host], Hosts);
        Assert.Equal(other.InstanceId, Assert.Single(_world.Db.Replaced).InstanceId);
        Assert.Equal(ServiceRefusal.Stale, _world.Ask(book => book.Rivals.Keep(kept.InstanceId, null)).Refusal);

        // The mark keeps the choice through a further restore.
        _world.Away.Clear();
        _world.Pass(30);
        _world.Running.Clear();
        _world.Restore(_backup);
        _world.Pass(90);
        Assert.Equal([kept.Host], Hosts);
    }

    [Fact]
    public void A_successor_that_runs_is_not_stopped_for_a_volume_that_has_had_no_task_since()
    {
        _world.Running.RemoveAll(task => task.SlaveId.Value == "m0");
        _world.Away.Clear();

        _world.Restore(_backup);
        _world.Pass(90);

        Assert.Equal(_new.Id, Assert.Single(_world.Running).TaskId.Value);
        Assert.Equal(_old.InstanceId, Assert.Single(_world.Db.Replaced).InstanceId);
    }

    [Fact]
    public void The_services_that_mount_a_shared_volume_wait_with_it()
    {
        var world = new VolumeWorld(Agent);
        world.Put(Database(10) with { Id = "/shop/files.volume" });
        world.Put(GroupWorld.App("{'id':'web','cmd':'web','mem':8,'portDefinitions':[],'mounts':[{'volume':'files','path':'files'}]}"));
        Assert.Equal(2, world.Running.Count);

        // Another machine turns up with a volume of the same copy.
        var other = new VolumeWorld(Agent);
        other.Put(Database(10) with { Id = "/shop/files.volume" });
        world.Totals["m1"] = other.Totals["m0"];
        world.Restore(world.Backup());
        world.Pass(90);

        Assert.Empty(world.Running);
        Assert.StartsWith("shop/files.volume: copy 0 waits for a person", world.Snapshot.Services["/shop/web"].Status.HoldReason);
        world.Ask(book => book.Rivals.Keep(VolumeMatcher.OwnerOf(other.Volumes.Single())!, null));
        Assert.Equal(["m1", "m1"], world.Running.Select(task => task.SlaveId.Value));
    }

    private void Dispute(string state)
    {
        if (state != "both run") _world.Running.Clear();
        _world.Away.Clear();
        if (state == "the old one starts first") _world.Away.Add("m1");

        _world.Restore(_backup);
        _world.Pass(90);
        _world.Away.Clear();
        _world.Pass(30);
    }
}
