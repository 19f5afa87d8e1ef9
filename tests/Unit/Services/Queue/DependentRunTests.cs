using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Queue;

public sealed class DependentRunTests
{
    private readonly QueueWorld _world = new(8);

    [Fact]
    public void A_join_never_pairs_one_runs_success_with_another_runs()
    {
        Diamond();
        _world.Start("root");
        _world.End("root#1");
        _world.End("left#1");
        _world.Fail("right#1");
        Assert.Equal("Skipped", _world.Runs("join"));

        _world.Start("root");
        _world.End("root#2");
        _world.End("right#2");
        Assert.Equal("left#2", _world.Running);

        _world.End("left#2");
        Assert.Equal("join#2", _world.Running);
    }

    [Fact]
    public void A_run_on_request_does_not_shift_the_later_pairs()
    {
        Diamond();
        _world.Start("right");
        _world.Fail("right#1");

        _world.Start("root");
        _world.FinishAll();

        Assert.Equal("Succeeded", _world.Runs("join"));
        Assert.Equal([1L, 2L], _world.Job("join").History[0].Parents.Select(parent => parent.RunId!.Value));
    }

    [Fact]
    public void An_outcome_outlasts_a_failover_and_its_parents_history()
    {
        _world.Put("early", "'historyLimit': 1");
        _world.Put("late");
        _world.Put("both", "'after': ['early', 'late']");
        _world.Start("early");
        _world.End("early#1");
        Assert.Equal("the next run of late", DependentRuns.DescribeWait(_world.Job("both").Active[0]));

        _world.FailOver();
        _world.Start("late");
        _world.End("late#1");

        Assert.Equal("both#1", _world.Running);
    }

    [Fact]
    public void A_failure_skips_all_descendants_with_its_reason_and_a_retry_brings_them_back()
    {
        Diamond();
        _world.Start("root");
        _world.Fail("root#1");
        Assert.Equal("Run 1 of job root did not succeed: Command exited with status 3", _world.Job("join").History.Single().Message);
        Assert.Equal("Skipped", _world.Runs("join"));

        _world.FailOver();
        _world.Act(JobAction.RetryRun, "root");
        _world.FinishAll();

        Assert.Equal(["root#1", "root#1", "left#1", "right#1", "join#1"], _world.Launches.Select(QueueWorld.NameOf));
        Assert.Equal("Succeeded", _world.Runs("join"));
    }

    [Fact]
    public void A_child_waits_for_every_index_and_for_the_last_retry()
    {
        _world.Put("sweep", "'array': '1-2', 'retries': 1, 'retryDelaySeconds': 0");
        _world.Put("sum", "'after': ['sweep']");
        _world.Start("sweep");
        _world.End("sweep#1.1");
        _world.Fail("sweep#1.2");
        Assert.Equal("sweep#1.2", _world.Running);

        _world.End("sweep#1.2");

        Assert.Equal("sum#1", _world.Running);
    }

    [Fact]
    public void A_child_that_is_slower_than_its_parent_follows_its_overlap()
    {
        _world.Put("fast");
        _world.Put("slow", "'after': ['fast']");
        _world.Start("fast");
        _world.End("fast#1");
        _world.Start("fast");
        _world.End("fast#2");

        Assert.Equal("Running Skipped", _world.Runs("slow"));
        Assert.Equal("Run 1 was still active", _world.Job("slow").History[0].Message);
    }

    [Fact]
    public void Cycles_and_unknown_or_foreign_parents_are_refused()
    {
        Diamond();
        _world.Put("theirs", "'role': 'ads'", "ads");

        Assert.Contains("root -> join -> left -> root", _world.TryPut("root", "'after': ['join']").Message, StringComparison.Ordinal);
        Assert.Contains("cycle", _world.TryPut("left", "'after': ['left']").Message, StringComparison.Ordinal);
        var unknown = _world.TryPut("mine", "'role': 'shop', 'after': ['absent']", "shop").Message!;
        var foreign = _world.TryPut("mine", "'role': 'shop', 'after': ['theirs']", "shop").Message!;
        Assert.Equal(unknown.Replace("absent", "theirs", StringComparison.Ordinal), foreign);
    }

    [Fact]
    public void A_parents_name_in_another_teams_hands_starts_nothing()
    {
        _world.Put("parent", "'role': 'shop'", "shop");
        _world.Put("child", "'role': 'shop', 'after': ['parent']", "shop");
        _world.Act(JobAction.Delete, "parent");

        _world.Run("parent", "'role': 'ads'", "ads");
        _world.FinishAll();

        Assert.Equal("", _world.Runs("child"));
    }

    [Fact]
    public void No_run_waits_for_a_job_that_was_removed()
    {
        _world.Put("early");
        _world.Put("late");
        _world.Put("both", "'after': ['early', 'late']");
        _world.Start("early");
        _world.End("early#1");

        _world.Act(JobAction.Delete, "late");

        Assert.Equal("Skipped", _world.Runs("both"));
        Assert.Contains("Job late was removed", _world.Job("both").History[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void One_run_can_wait_for_one_other_run()
    {
        _world.Run("extract", "'overlap': 'allow'");
        _world.Start("extract");
        _world.Put("load");
        _world.Start("load", "'after': ['extract#1']");
        _world.End("extract#2");
        Assert.Equal("extract#1", _world.Running);
        Assert.Equal(ServiceRefusal.Invalid, _world.Try(RunJson.ReadStart(QueueWorld.Parse("{'after': ['load']}"), "extract")).Refusal);

        _world.End("extract#1");

        Assert.Equal("load#1", _world.Running);
        Assert.Contains("no run 9",
            _world.Try(RunJson.ReadStart(QueueWorld.Parse("{'after': ['extract#9']}"), "load")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_paused_child_is_skipped()
    {
        _world.Put("parent");
        _world.Put("child", "'after': ['parent'], 'enabled': false");

        _world.Start("parent");
        _world.End("parent#1");

        Assert.Equal("The job was paused", _world.Job("child").History.Single().Message);
    }

    private void Diamond()
    {
        _world.Put("root");
        _world.Put("left", "'after': ['root']");
        _world.Put("right", "'after': ['root']");
        _world.Put("join", "'after': ['left', 'right']");
    }
}
