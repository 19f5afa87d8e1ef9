using MesosOrleans.Api;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class BackupRulesTests
{
    private const string Volume = "'container':{'volumes':[{'containerPath':'data','mode':'RW','persistent':{'size':1}}]}";
    private const string Repository = "'repository':'/backups','passwordSecret':'key'";

    private readonly GroupWorld _world = new();

    [Theory]
    [InlineData("'backup':{" + Repository + "}", "/backup", "consistent state")]
    [InlineData("'backup':{" + Repository + ",'stop':true,'before':'sync'}", "/backup/stop", "excludes before")]
    [InlineData("'backup':{'passwordSecret':'key','stop':true}", "/backup/repository", "is required")]
    [InlineData("'backup':{'repository':'backups','passwordSecret':'key','stop':true}", "/backup/repository", "absolute path")]
    [InlineData("'backup':{'repository':'local:b','passwordSecret':'key','stop':true}", "/backup/repository", "absolute path")]
    [InlineData("'backup':{" + Repository + ",'stop':true,'password':'x'}", "/backup/password", "mesos secret set")]
    [InlineData("'backup':{" + Repository + ",'stop':true,'cron':'0 3 30 2 *'}", "/backup/cron", "never occurs")]
    [InlineData("'backup':{" + Repository + ",'stop':true,'keep':{'daily':0}}", "/backup/keep", "must keep something")]
    [InlineData("'backup':{" + Repository + ",'stop':true,'keep':{'last':1,'days':7}}", "/backup/keep/days", "not a known field")]
    [InlineData("'backup':{" + Repository + ",'stop':true,'env':{'MESOS_BACKUP_NAME':'x'}}", "/backup/env/MESOS_BACKUP_NAME", "scheduler")]
    [InlineData("'moveOnDrain':true,'everyAgent':true", "/moveOnDrain", "everyAgent")]
    public void A_wrong_field_is_named_with_what_to_do(string fields, string path, string advice)
    {
        var refusal = Assert.Throws<MarathonException>(() => Database(fields));

        Assert.Contains(refusal.Details!, detail => detail.Path == path && detail.Errors.Any(error => error.Contains(advice)));
    }

    [Fact]
    public void Every_field_is_written_as_it_was_read()
    {
        var read = Database("'moveOnDrain':true,'backup':{'cron':'0 3 * * *','timeZone':'Europe/Berlin','passwordSecret':'key','mem':99,"
            + "'env':{'A':'b'},'secretEnv':{'RESTIC_REPOSITORY':'url'},'keep':{'yearly':2},'before':'x','after':'y','timeLimitSeconds':5}");

        var again = GroupWorld.App(AppWriter.WriteSettings(read).ToJsonString());

        Assert.True(DefinitionComparer.HasSameScale(read, again));
        Assert.False(DefinitionComparer.HasSameScale(read, again with { Backup = again.Backup! with { Keep = [] } }));
    }

    [Fact]
    public void A_schedule_starts_one_backup_at_a_time_also_across_a_failover_and_is_overdue_after_two_times()
    {
        _world.Apply([Database()]);
        var copy = Assert.Single(_world.Launches).TaskId;

        _world.Apply([Database("'backup':{" + Repository + ",'stop':false,'cron':'*/20 * * * * *'}")]);
        Assert.Empty(Problems(_world.Snapshot.Version.AddSeconds(20)));
        _world.FailOver();
        _world.FailOver();

        Assert.Equal(copy, Assert.Single(_world.Running, task => task.Setup?.Helper is null).TaskId);
        Assert.True(Assert.Single(_world.Machine.Volumes.Read("/shop/db")).Request.IsScheduled);
        Assert.Equal("the backup of shop/db#0 is overdue", Assert.Single(Problems(_world.Snapshot.Version.AddSeconds(41))).Summary);
    }

    [Fact]
    public void A_step_that_gets_no_offer_fails_and_never_stops_the_copy()
    {
        _world.Apply([Database("'backup':{" + Repository + ",'stop':true}")]);
        _world.MakesOffers = false;
        var policy = _world.Snapshot.Services["/shop/db"].Status.Definition.Backup;
        _world.Ask(_ =>
        {
            _world.Machine.Volumes.Requests.Start(new(VolumeOperationKind.Backup, "/shop/db", 0) { Policy = policy });
            return new();
        });

        // Each request lets 30 seconds pass.
        for (var turn = 0; turn < 20; turn++) _world.Ask(_ => new());

        Assert.Contains("has waited 10 minutes", Assert.Single(Problems(_world.Snapshot.Version)).Cause, StringComparison.Ordinal);
        Assert.Equal("serve", _world.Commands);
        Assert.Single(_world.Launches);
    }

    [Fact]
    public void An_export_gives_up_at_its_stop_limit_and_a_failover_adds_no_time()
    {
        _world.Apply([Database()]);
        _world.Ask(_ =>
        {
            var export = new VolumeRequest(VolumeOperationKind.Export, "/shop/db", 0) { StopsCopy = true, StopLimitSeconds = 40 };
            _world.Machine.Volumes.Requests.Start(export);
            return new();
        });
        Assert.DoesNotContain("serve", _world.Commands, StringComparison.Ordinal);

        _world.FailOver();

        var ended = Assert.Single(_world.Machine.Volumes.Read("/shop/db"));
        Assert.NotNull(ended.EndedAt);
        Assert.Contains("stopped for over 40 s", ended.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_queue_lists_a_waiting_backup_before_an_older_job()
    {
        var service = Database("'backup':{" + Repository + ",'stop':true}");
        _world.Apply([service], [GroupWorld.Job("{'id':'report','cmd':'report'}")]);
        _world.MakesOffers = false;
        _world.Start("shop/report");
        _world.Ask(_ =>
        {
            _world.Machine.Volumes.Requests.Start(new(VolumeOperationKind.Backup, service.Id, 0) { Policy = service.Backup });
            return new();
        });

        var entries = _world.Machine.QueueRequests.Read(null).Entries;

        Assert.Equal(["1 shop/db#0", "2 shop/report"], entries.Select(entry => $"{entry.Position} {entry.Name}"));
        Assert.Matches("^the backup .* offered (no )?room$", entries[0].OperationReason);
    }

    private static ServiceDefinition Database(string fields = "'instances':1") =>
        GroupWorld.App($"{{'id':'db','cmd':'serve',{Volume},{fields}}}");

    private IEnumerable<Problem> Problems(DateTimeOffset now) =>
        ProblemRules.Of(new(now) { Services = _world.Snapshot.View(null) }).Where(problem => problem.Kind == Problem.BackupFailing);
}
