using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Queue;

public sealed class RunStorageTests
{
    private readonly QueueWorld _world = new(4);

    private SharedCapacity Capacity => _world.Cluster.Machine.Services.Capacity;

    [Fact]
    public void Runs_with_variables_are_refused_when_the_share_is_full()
    {
        _world.Put("wide", "'cpus': 50, 'overlap': 'allow'");
        var start = RunJson.ReadStart(QueueWorld.Parse($"{{'env': {{'V': '{new string('x', 4000)}'}}}}"), "wide");
        LeaveRoom(10_000);

        _world.Do(start);
        _world.Do(start);

        Assert.Contains("but its share is", _world.Try(start).Message, StringComparison.Ordinal);
        Assert.Equal("Waiting Waiting", _world.Runs("wide"));
    }

    [Fact]
    public void A_dependant_goes_on_running_in_a_full_share_with_a_shorter_history()
    {
        _world.Put("parent");
        _world.Put("child", "'after': ['parent']");
        LeaveRoom(0);

        for (var run = 1; run <= 8; run++)
        {
            _world.Start("parent");
            _world.FinishAll();
        }

        Assert.Equal(8, _world.Job("child").SuccessCount);
        Assert.Equal([8L, 7L, 6L], _world.Job("child").History.Select(run => run.Id));
    }

    [Fact]
    public void Blocked_runs_beyond_a_full_share_are_skipped_with_the_reason()
    {
        _world.Put("parent", "'cpus': 50, 'overlap': 'allow'");
        _world.Put("child", "'after': ['parent']");
        LeaveRoom(0);

        for (var run = 1; run <= 20; run++) _world.Start("parent");

        Assert.Equal(3, _world.Job("child").Active.Length);
        Assert.Contains("but its share is", Assert.Single(_world.Job("child").History).Message, StringComparison.Ordinal);
    }

    private void LeaveRoom(long bytes)
    {
        var free = (SharedPool.JobBytes.Capacity / 2) - Capacity.Used[SharedPool.JobBytes];
        Capacity.Set("other work", [new(null, SharedPool.JobBytes, free - bytes)]);
    }
}
