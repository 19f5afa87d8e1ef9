using MesosOrleans.Services;
using MesosOrleans.VolumeSteps;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

/// <summary>The record decides what is good, what goes, and what a restore takes. An entry's ID is its place in the order.</summary>
public sealed class BackupRecordTests
{
    private const string Series = "volume";

    private static readonly DateTimeOffset Start = new(2027, 1, 1, 3, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_clock_that_was_ahead_does_not_make_an_old_backup_the_newest()
    {
        BackupEntry[] entries = [Entry(1) with { Time = Start.AddYears(10) }, Entry(2), Entry(3)];

        Assert.Equal("2 1", Expired(entries, "last", 1));
        Assert.Equal("3", RestoreChoice.Of(entries, "db#0").Backup!.Id);
    }

    [Fact]
    public void Each_day_keeps_its_newest_backup()
    {
        BackupEntry[] entries = [Entry(1), Entry(2), Entry(3) with { Time = Start.AddDays(2).AddHours(1) }, Entry(4)];

        Assert.Equal("2 1", Expired(entries, "daily", 2));
    }

    [Fact]
    public void The_backups_of_another_cluster_or_volume_never_go()
    {
        BackupEntry[] entries = [Entry(1) with { OtherCluster = "other" }, Entry(2) with { Series = "former" }, Entry(3), Entry(4)];

        Assert.Equal("3", Expired(entries, "last", 1));
    }

    [Fact]
    public void A_backup_that_is_not_proved_takes_no_place_from_a_good_one()
    {
        BackupEntry[] entries = [Entry(1), Entry(2), Entry(3) with { State = BackupState.Unchecked }];

        Assert.Equal("1", Expired(entries, "last", 1));
    }

    [Fact]
    public void A_wiped_volume_neither_pushes_out_its_data_nor_is_restored_unasked()
    {
        BackupEntry[] entries = [Entry(1), Entry(2), Entry(3, bytes: 5), Entry(4, bytes: 5)];

        Assert.Equal("3 1", Expired(entries, "last", 1));
        Assert.Contains("less data than 2 of", RestoreChoice.Of(entries, "db#0").Refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null), InlineData("former cluster")]
    public void A_restore_asks_if_the_newest_backup_is_of_a_new_volume(string? cluster)
    {
        BackupEntry[] entries = [Entry(1) with { Series = "former", OtherCluster = cluster }, Entry(2)];

        Assert.Contains("another volume than 1 of", RestoreChoice.Of(entries, "db#0").Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_restore_asks_before_it_passes_over_a_damaged_backup()
    {
        BackupEntry[] entries = [Entry(1), Entry(2) with { State = BackupState.Damaged }];

        Assert.Contains("--backup=1", RestoreChoice.Of(entries, "db#0").Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void The_volume_from_before_a_move_pushes_out_no_backup_of_the_moved_one()
    {
        var moved = new CopyBackups(0) { Series = Series, MovedTo = "moved", Entries = [Entry(1)] };

        var series = BackupCatalog.SeriesOf(BackupCatalog.Reverted(moved, Series, "operation"), Series);

        var policy = new BackupPolicy { PasswordSecret = "key", Keep = [new("last", 1)] };
        Assert.Empty(Retention.Expired([Entry(1), Entry(2) with { Series = series }], series, policy));
    }

    [Fact]
    public void A_broken_connection_is_no_loss_and_restic_may_try_again()
    {
        const string Cut = "Load(<data/5a0c1e77d2>, 20971, 0) returned error, retrying after 552.3ms: unexpected EOF";
        var watch = new ReadWatch();

        Assert.False(ResticOutput.IsLoss(Cut));
        Assert.Equal([false, false, false, true], Enumerable.Range(0, 4).Select(_ => watch.IsHopeless(Cut)).ToList());
    }

    [Fact]
    public void The_error_in_restics_JSON_is_shown_as_text() => Assert.Equal(
        ["Fatal: wrong password"], ResticOutput.Unwrap("""{"message_type":"exit_error","code":12,"message":"Fatal: wrong password"}"""));

    [Fact]
    public void A_loss_adds_no_backup_and_puts_the_earlier_ones_in_doubt()
    {
        var known = new CopyBackups(0) { Entries = [Entry(1), Entry(2)] };

        var failed = BackupCatalog.Checked(known, Entry(3), new() { Damage = ["pack 1"], Loss = "pack 1 is gone" }, Start);
        var tried = BackupCatalog.Verified(failed, "1", new() { Loss = "pack 1 is gone" }, Start);
        var healed = BackupCatalog.Checked(tried, Entry(4), new() { Damage = ["pack 1"], IsRead = true }, Start);

        Assert.Equal([BackupState.Unchecked, BackupState.Unchecked], failed.Entries.Select(entry => entry.State));
        Assert.Equal([BackupState.Damaged, BackupState.Unchecked, BackupState.Good], healed.Entries.Select(entry => entry.State));
    }

    [Fact]
    public void A_list_of_the_repository_makes_no_backup_of_a_draft_or_a_failure()
    {
        var known = BackupCatalog.Failed(new(0) { Entries = [Entry(1), Entry(2)] }, "operation 4");
        Snapshot[] listed = [Listed(2), Listed(3) with { IsDraft = true }, Listed(4), Listed(5)];

        var merged = BackupCatalog.Merge(known, listed, Series);

        Assert.Equal(["2 Good", "3 Expired", "4 Expired", "5 Unchecked"], merged.Entries.Select(entry => $"{entry.Id} {entry.State}"));

        static Snapshot Listed(int number) => new($"{number}", Start) { Label = new(Series, number, $"operation {number}") };
    }

    [Theory]
    [InlineData(256, 128, 2), InlineData(64, 128, 1), InlineData(4096, 4, 4)]
    public void Restic_gets_no_more_processors_than_its_memory_can_serve(double megabytes, int cores, int processors) =>
        Assert.Equal(processors, ResticRules.Processors(megabytes, cores));

    [Theory]
    [InlineData("here", false), InlineData("elsewhere", true)]
    public void An_expired_lock_stays_while_restic_would_also_remove_a_live_one(string liveHost, bool mayUnlock)
    {
        ResticLock[] locks = [new(Start.AddHours(-1), "gone"), new(Start, liveHost)];

        Assert.Equal(mayUnlock, ResticRules.MayUnlock(locks, "here", Start));
    }

    private static BackupEntry Entry(int number, long bytes = 1000) => new($"{number}", Start.AddDays(number))
    {
        State = BackupState.Good,
        Series = Series,
        Sequence = number,
        Volumes = [new("data", bytes, Born: null)],
    };

    private static string Expired(BackupEntry[] entries, string period, int count)
    {
        var policy = new BackupPolicy { PasswordSecret = "key", Keep = [new(period, count)] };
        return string.Join(' ', Retention.Expired(entries, Series, policy).Select(entry => entry.Id));
    }
}
