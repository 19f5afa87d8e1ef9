using MesosOrleans.Services.Jobs;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Queue;

/// <summary>What a run or a dependant shows after its job has changed, gone or been restored.</summary>
public sealed class ChangedJobTests
{
    private readonly QueueWorld _world = new(4);

    [Fact]
    public void The_indices_name_the_command_that_they_ran()
    {
        _world.Run("sweep", "'array': '1-2'");
        var job = QueueWorld.Define("sweep");
        _world.Do(new(JobAction.Put, "sweep") { Definition = job with { Task = job.Task with { Cmd = "other" } } });
        _world.FinishAll();
        _world.FailOver();

        Assert.Equal("work", _world.Cluster.Machine.Jobs.ReadIndices(new("sweep", 1, 0, 1, null))!.Cmd);
    }

    [Fact]
    public void An_index_that_ended_before_a_retry_with_another_command_says_so()
    {
        _world.Run("sweep", "'array': '1-2'");
        _world.End("sweep#1.1");
        _world.Fail("sweep#1.2");
        var job = QueueWorld.Define("sweep", "'array': '1-2'");
        _world.Do(new(JobAction.Put, "sweep") { Definition = job with { Task = job.Task with { Cmd = "other" } } });

        _world.Act(JobAction.RetryRun, "sweep");
        _world.FinishAll();
        _world.FailOver();

        var page = _world.Cluster.Machine.Jobs.ReadIndices(new("sweep", 1, 0, 2, null))!;
        Assert.Equal("other", page.Cmd);
        Assert.Equal([true, false], page.Indices.Select(index => index.HadOtherCmd));
    }

    [Fact]
    public void A_job_whose_parent_is_gone_says_so_until_the_parent_is_back()
    {
        _world.Put("parent");
        _world.Put("child", "'after': ['parent']");

        _world.Act(JobAction.Delete, "parent");
        Assert.Contains("after the job parent, which is gone", _world.Job("child").Failure, StringComparison.Ordinal);

        _world.Put("parent");
        Assert.Null(_world.Job("child").Failure);
    }

    [Fact]
    public void The_queue_does_not_list_the_indices_that_a_restore_keeps_from_starting()
    {
        _world.Run("sweep", "'array': '1-9'");

        _world.Backup()();

        Assert.Equal("Running", _world.Runs("sweep"));
        Assert.Empty(_world.Cluster.Machine.QueueRequests.Read(null).Entries);
    }

    [Theory, InlineData(60, "Succeeded"), InlineData(700, "Failed")]
    public void A_restore_keeps_a_retry_only_if_it_has_not_been_due(int secondsSinceBackup, string outcome)
    {
        _world.Run("flaky", "'retries': 1, 'retryDelaySeconds': 600");
        _world.Fail(_world.Running);
        var restore = _world.Backup();
        _world.Pass(secondsSinceBackup);
        _world.FinishAll();

        restore();
        _world.Pass(600);
        _world.FinishAll();

        Assert.Equal(outcome, _world.Runs("flaky"));
    }
}
