using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Queue;

/// <summary>What happens in a full share. A large job has 100 kB.</summary>
public sealed class RunStorageTests
{
    private static readonly string Large = $"'env': {{'V': '{new string('x', 100_000)}'}}";

    private static readonly long Half = SharedPool.JobBytes.Capacity / 2;

    private readonly QueueWorld _world = new(4);

    private string Jobs => string.Join(' ', _world.Cluster.Machine.State.Jobs.All.Select(job => job.Definition.Id));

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
            Age();
            _world.Start("parent");
            _world.FinishAll();
        }

        Assert.Equal(8, _world.Job("child").SuccessCount);
        Assert.Equal([8L], _world.Job("child").History.Select(run => run.Id));
    }

    [Fact]
    public void Runs_that_pile_up_in_a_full_share_are_skipped_or_refused_with_the_reason()
    {
        _world.Put("parent", "'cpus': 50, 'overlap': 'allow', 'cron': '* * * * *'");
        _world.Put("child", "'after': ['parent']");
        LeaveRoom(0);

        _world.Pass(600);

        Assert.Equal((2, 2), (_world.Job("parent").Active.Length, _world.Job("child").Active.Length));
        Assert.Contains("but its share is", _world.Job("parent").History[0].Message, StringComparison.Ordinal);
        Assert.Contains("but its share is", _world.Try(new(JobAction.StartRun, "parent")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Finished_jobs_stay_while_there_is_room_and_then_the_oldest_gives_way()
    {
        var huge = $"'files': [{{'path': 'data', 'content': '{new string('x', 500_000)}'}}]";
        for (var number = 30; number > 10; number--) Finish($"old{number}", huge);
        _world.Pass(365 * 86_400);
        Assert.Equal(20, Jobs.Split(' ').Length);
        LeaveRoom(0);

        _world.Put("new", huge);

        Assert.Equal("new " + string.Join(' ', Enumerable.Range(11, 10).Select(number => $"old{number}")), Jobs);
        var left = _world.Cluster.Records.Keys.Where(key => key.Key.StartsWith("old30", StringComparison.Ordinal));
        Assert.Equal([ExpiredJobs.Kind.Name], left.Select(key => key.Kind));
    }

    [Fact]
    public void A_job_that_can_still_start_or_that_other_work_names_never_gives_way()
    {
        _world.Put("never-run", Large);
        Finish("changed", Large);
        _world.Put("changed", $"'retries': 1, {Large}");
        Finish("paused", $"'cron': '0 0 1 7 *', 'enabled': false, {Large}");
        Finish("parent", Large);
        Finish("child", $"'after': ['parent'], {Large}");
        Finish("migration", Large);
        Assert.Null(_world.Deploy("web", "'instances': 0, 'dependencies': ['migration']").Refusal);
        _world.FinishAll();
        Finish("running", Large);
        _world.Start("running");
        Age();
        LeaveRoom(0);

        Assert.Contains("but its share is", _world.TryPut("new", Large).Message, StringComparison.Ordinal);
        Finish("running", Large);
        Assert.Equal("changed child migration never-run parent paused running", Jobs);
    }

    [Fact]
    public void A_job_whose_present_definition_has_never_run_does_not_give_way()
    {
        _world.Run("edited", Large);
        _world.Pass(1);
        _world.Put("edited", $"'retries': 1, {Large}");
        _world.Run("stopped", $"'cpus': 50, {Large}");
        _world.Act(JobAction.StopRun, "stopped");
        _world.FinishAll();
        Age();
        LeaveRoom(0);

        Assert.Equal(ServiceRefusal.Full, _world.TryPut("new", Large).Refusal);
        Assert.Equal("edited stopped", Jobs);
    }

    [Fact]
    public void A_batch_that_was_stopped_before_its_first_line_gives_way()
    {
        _world.Put("given-up", $"'lines': 1, 'cpus': 50, {Large}");
        _world.Do(new(JobAction.AddLines, "given-up") { Lines = [new(1, "true")] });
        _world.Start("given-up");
        _world.Act(JobAction.StopRun, "given-up");
        Age();
        LeaveRoom(0);

        _world.Put("new", Large);

        Assert.Equal("new", Jobs);
    }

    [Fact]
    public void Work_in_an_overfull_share_can_be_repaired_but_not_enlarged()
    {
        var larger = $"{Large}, 'labels': {{'L': '{new string('x', 50_000)}'}}";
        _world.Deploy("web", $"'instances': 0, {Large}");
        _world.Put("report", Large);
        foreach (var pool in new[] { SharedPool.ServiceBytes, SharedPool.JobBytes })
        {
            LeaveRoom(0, pool);
            _world.Capacity.Add("eve", pool, 12 << 20);
        }

        Assert.Equal(ServiceRefusal.Full, _world.Deploy("web", $"'instances': 0, {larger}").Refusal);
        Assert.Equal(ServiceRefusal.Full, _world.TryPut("report", larger).Refusal);
        Assert.Null(_world.Deploy("web", $"'instances': 0, 'mem': 64, {Large}").Refusal);
        Assert.Null(_world.TryPut("report", $"'cron': '0 0 1 11 *', {Large}").Refusal);
    }

    [Theory, InlineData(255, 0, true), InlineData(272, 0, false), InlineData(128, 384, false)]
    public void Repairs_may_double_a_share_and_a_pool(long ownMebibytes, long othersMebibytes, bool isAccepted)
    {
        _world.Deploy("web", $"'instances': 0, {Large}");
        _world.Capacity.Add(null, SharedPool.ServiceBytes, ownMebibytes << 20);
        _world.Capacity.Add("eve", SharedPool.ServiceBytes, othersMebibytes << 20);

        Assert.Equal(isAccepted, _world.Deploy("web", $"'instances': 0, 'mem': 64, {Large}").Refusal is null);
    }

    [Fact]
    public void A_job_that_has_just_ended_stays_and_a_refused_request_removes_nothing()
    {
        Finish("old", Large);
        LeaveRoom(0);
        Assert.NotNull(_world.TryPut("new", Large).Refusal);
        Age();

        Assert.NotNull(_world.TryPut("larger", $"{Large}, 'labels': {{'L': '{new string('x', 50_000)}'}}").Refusal);
        Assert.Equal("old", Jobs);

        _world.Put("new", Large);
        Assert.Equal("new", Jobs);
    }

    [Fact]
    public void Another_principals_ended_work_gives_way_only_in_a_full_pool_and_its_live_work_stays()
    {
        Finish("ended", $"'role': 'bob', {Large}", "bob");
        _world.Run("live", "'role': 'bob'", "bob");
        Age();
        _world.Put("first", $"'role': 'ada', {Large}", "ada");
        Assert.Equal("ended first live", Jobs);

        _world.Capacity.Add("eve", SharedPool.JobBytes, Half - _world.Capacity.Used[SharedPool.JobBytes]);
        _world.Capacity.Add("ian", SharedPool.JobBytes, Half);
        _world.Start("first");

        Assert.Equal("first live", Jobs);
    }

    [Fact]
    public void Live_work_that_has_outgrown_its_share_takes_nothing_from_another_principal()
    {
        Finish("ended", $"'role': 'bob', {Large}", "bob");
        Age();
        _world.Capacity.Add("eve", SharedPool.JobBytes, 3 * Half);

        _world.Put("new", $"'role': 'ada', {Large}", "ada");

        Assert.Equal("ended new", Jobs);
        Assert.NotNull(_world.TryPut("more", "'role': 'eve'", "eve").Refusal);
    }

    [Fact]
    public void Another_principals_ended_work_lessens_no_share()
    {
        Finish("ended", $"'role': 'bob', {Large}", "bob");
        Age();
        _world.Capacity.Add("ada", SharedPool.JobBytes, Half - 110_000);

        _world.Put("new", $"'role': 'ada', {Large}", "ada");

        Assert.Equal("ended new", Jobs);
    }

    [Fact]
    public void The_outcomes_of_an_ended_array_give_way_to_the_next_and_its_run_stays()
    {
        _world.Run("sweep", "'array': '1-20', 'cron': '0 0 1 7 *'");
        _world.FinishAll();
        Age();
        LeaveRoom(100, SharedPool.ArrayBytes);

        _world.Start("sweep");

        Assert.Equal("Succeeded Running", _world.Runs("sweep"));
        Assert.Null(_world.Cluster.Machine.Jobs.ReadIndices(new("sweep", 1, 0, 1, null)));
    }

    [Fact]
    public void Results_stay_while_the_pool_has_room_although_another_principal_has_shrunk_the_share()
    {
        _world.Run("results", "'array': '1-20'");
        _world.FinishAll();
        Age();
        _world.Capacity.Add(null, SharedPool.ArrayBytes, 100 << 20);
        var used = _world.Capacity.Used[SharedPool.ArrayBytes];
        _world.Capacity.Add("eve", SharedPool.ArrayBytes, SharedPool.ArrayBytes.Capacity - (2 * used) + 1000);

        _world.Run("small", "'array': '1-3'");

        Assert.NotNull(_world.Cluster.Machine.Jobs.ReadIndices(new("results", 1, 0, 1, null)));
    }

    [Fact]
    public void No_job_is_lost_for_an_excess_that_its_removal_would_not_end()
    {
        Finish("ended", Large);
        _world.Put("live");
        Age();
        _world.Capacity.Add(null, SharedPool.JobBytes, Half + 6_000_000);

        _world.Start("live");

        Assert.Equal("ended live", Jobs);
    }

    [Fact]
    public void A_small_failed_batch_stays_when_a_large_array_makes_the_room()
    {
        _world.Put("results", "'lines': 2");
        _world.Do(new(JobAction.AddLines, "results") { Lines = [new(1, "true"), new(2, "false")] });
        _world.Start("results");
        _world.End("results#1.1");
        _world.Fail("results#1.2");
        Finish("large", "'array': '1-40'");
        Age();
        LeaveRoom(0, SharedPool.ArrayBytes);

        _world.Run("next", "'array': '1-20'");

        Assert.Null(_world.Cluster.Machine.Jobs.ReadIndices(new("large", 1, 0, 1, null)));
        Assert.NotNull(_world.Cluster.Machine.Jobs.ReadIndices(new("results", 1, 0, 1, null)));
    }

    [Fact]
    public void A_large_job_goes_before_a_small_one_and_a_failed_one_only_if_it_must()
    {
        _world.Run("failed", Large);
        _world.Fail("failed#1");
        Finish("small", "");
        Finish("large", Large);
        Age();
        LeaveRoom(1000);

        _world.Put("first", Large);
        Assert.Equal("failed first small", Jobs);

        Age();
        _world.Put("second", Large);
        Assert.Equal("first second small", Jobs);

        _world.Put("failed", "'role': 'bob'", "bob");
        _world.FailOver();
        var expired = _world.Cluster.Machine.Jobs.Expired.Read(null);
        Assert.Equal([("large", false), ("failed", true)], expired.Select(job => (job.Id, job.HadResults)));
        var problem = Assert.Single(ProblemRules.Of(new(expired[1].At) { ExpiredJobs = expired }));
        Assert.Equal("job failed was removed with its results", problem.Summary);
        Assert.Empty(ProblemRules.Of(new(expired[1].At.AddDays(2)) { ExpiredJobs = expired }));
    }

    [Theory]
    [InlineData("ada", "ended"), InlineData("bob", "new")]
    public void Only_the_owners_work_keeps_a_job_that_it_names(string role, string left)
    {
        Finish("ended", $"'role': 'ada', {Large}");
        _world.Deploy("web", $"'role': '{role}', 'instances': 0, 'dependencies': ['/ended']");
        _world.FinishAll();
        Age();
        LeaveRoom(1000);

        _world.TryPut("new", Large);

        Assert.Equal(left, Jobs);
    }

    [Fact]
    public void Scaling_does_not_push_out_the_earlier_settings()
    {
        for (var version = 1; version <= 3; version++) _world.Deploy("web", $"'labels': {{'v': '{version}'}}");
        for (var step = 0; step <= VersionStore.VersionsKept; step++)
        {
            _world.Deploy("web", $"'labels': {{'v': '3'}}, 'instances': {2 - (step % 2)}");
        }

        _world.FailOver();

        var service = _world.Cluster.Machine.State.Services.Services["/web"];
        var proven = service.Versions.Where(version => service.Record.ServedConfigs.Contains(version.ConfigVersion));
        Assert.Equal(["3", "2", "1"], proven.Select(version => version.Task.Labels[0].Value).Distinct());
    }

    [Fact]
    public void A_batch_without_room_is_refused_at_its_first_lines_so_nothing_gives_way_to_it()
    {
        Finish("kept", "'array': '1-20'");
        Age();
        LeaveRoom(0, SharedPool.ArrayBytes);
        _world.Put("big", "'lines': 2");

        var first = RunJson.ReadLines(QueueWorld.Parse("{'lines': [{'number': 1, 'text': 'true'}], 'totalBytes': 100000}"), "big");

        Assert.Equal(ServiceRefusal.Full, _world.Try(first).Refusal);
        Assert.NotNull(_world.Cluster.Machine.Jobs.ReadIndices(new("kept", 1, 0, 1, null)));
    }

    [Fact]
    public void Old_versions_of_a_service_give_way_but_not_the_one_for_a_rollback()
    {
        for (var version = 1; version <= 5; version++) Deploy(version);
        Age();
        LeaveRoom(10_000, SharedPool.ServiceBytes);

        Deploy(6);
        _world.FailOver();

        var versions = _world.Cluster.All(ServiceRecords.Version).Values.Select(one => one.Task.Labels[0].Value);
        Assert.Equal(["2", "3", "4", "5", "6"], versions.Order());
        Assert.Equal(TaskState.Running, _world.Cluster.All(ServiceRecords.Copy).Values.Single().Task.State);

        void Deploy(int version) => Assert.Null(_world.Deploy("web", $"'labels': {{'v': '{version}'}}, {Large}").Refusal);
    }

    [Fact]
    public void Small_versions_are_not_lost_for_an_excess_that_they_could_not_end()
    {
        for (var version = 1; version <= 5; version++) _world.Deploy("small", $"'labels': {{'v': '{version}'}}");
        _world.Deploy("other");
        Age();
        LeaveRoom(-10_000_000, SharedPool.ServiceBytes);

        Assert.Null(_world.Deploy("other", "'mem': 64").Refusal);

        Assert.Equal(5, _world.Cluster.Machine.State.Services.Services["/small"].Versions.Length);
    }

    private void Age() => _world.Pass(EndedWorkCollector.MinAge.TotalSeconds + 1);

    private void Finish(string id, string fields, string? principal = null)
    {
        _world.Put(id, fields, principal);
        if (_world.Job(id).Active.IsEmpty) _world.Start(id);

        _world.FinishAll();
    }

    private void LeaveRoom(long bytes, SharedPool? pool = null)
    {
        var share = new ShareKey("", pool ?? SharedPool.JobBytes);
        _world.Capacity.Add(null, share.Pool, _world.Capacity.LimitOf(share) - _world.Capacity.HeldIn(share) - bytes);
    }
}
