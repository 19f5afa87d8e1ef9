using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;
using Xunit.Sdk;
using static MesosOrleans.Tests.EndToEnd.Volumes.VolumeCluster;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

/// <summary>A backup that is listed as good can be restored, and no setting loses one unasked.</summary>
public sealed class BackupProofTests : IClassFixture<VolumeCluster>
{
    private const string Idle = "exec sleep 100000";

    private readonly VolumeCluster _cluster;

    public BackupProofTests(VolumeCluster cluster)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        _cluster = cluster;
    }

    private Operator Mesos => _cluster.Mesos;

    [Fact]
    public async Task A_drawn_history_keeps_its_content_and_planted_faults_are_found()
    {
        var history = new VolumeHistory(_cluster, "drawn", seed: 1);
        await history.Start();

        await history.Run(rounds: 1);

        await _cluster.Shell($"cd '{(await _cluster.Copy("drawn")).Directory}'; for file in *; do echo >> $file; done");
        await Assert.ThrowsAsync<TrueException>(history.CheckCopy);
        await _cluster.Shell("rm shared/drawn/data/*/*");
        await Assert.ThrowsAsync<TrueException>(history.CheckBackups);
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(2), InlineData(3), InlineData(4)]
    public async Task Longer_histories_keep_their_content(int seed)
    {
        var history = new VolumeHistory(_cluster, $"drawn{seed}", seed);
        await history.Start();

        await history.Run(rounds: 3);
    }

    [Theory]
    [InlineData("rot", true), InlineData("decay", false)]
    public async Task A_trial_or_a_real_restore_finds_data_that_has_rotted(string name, bool isTrial)
    {
        var volume = await Run(name, _cluster.Backup(name, "stop: false"));
        await _cluster.Shell($"head -c 300000 /dev/urandom > '{volume}/blob'");
        await _cluster.Ada($"volumes backup {name}#0");
        await _cluster.Shell($"printf rot | dd of=$(ls -S shared/{name}/data/*/* | head -n 1) bs=1 seek=1000 conv=notrunc");

        if (isTrial) await Run(name, _cluster.Backup(name, "stop: false, verifySeconds: 1"));
        else await Mesos.Refused("verification failed", $"volumes restore {name}#0", "ada");

        await Eventually.Holds("the backup is damaged", async () => (string?)(await Backups(name))[0]!["state"] == "damaged");
        Assert.Contains($"{name}#0", (await Mesos.Try("status", "ada")).Printed, StringComparison.Ordinal);
        await Mesos.Refused("that can be restored", $"volumes restore {name}#0", "ada");
    }

    [Fact]
    public async Task A_command_that_fails_in_a_pipe_fails_the_backup()
    {
        await Run("piped", _cluster.Backup("piped", "before: 'missing_dump | gzip > data/dump.gz'"));

        await Mesos.Refused("backup.before has failed", "volumes backup piped#0", "ada");

        Assert.Empty(await Backups("piped"));
    }

    [Fact]
    public async Task A_repository_that_hangs_does_not_stop_the_copy()
    {
        await Run("hung", _cluster.Backup("hung", "stop: true"));
        var before = await _cluster.Copy("hung");

        // The second helper saves.
        _cluster.Hold("2");
        await _cluster.Ada("volumes backup hung#0 --no-wait");
        await _cluster.Reached("2");
        Assert.Equal(before, await _cluster.Copy("hung"));
        _cluster.Release("2");

        Assert.Equal("succeeded", (string?)(await _cluster.Outcome("hung"))["state"]);
        Assert.NotEqual(before.Task, (await _cluster.Copy("hung")).Task);
    }

    [Fact]
    public async Task A_lower_keep_asks_and_a_rollback_leaves_the_backup_alone()
    {
        await Run("kept", _cluster.Backup("kept", "stop: false, keep: {last: 1}"));
        await Run("kept", "labels: {v: '2'}, " + _cluster.Backup("kept", "stop: false, keep: {last: 3}"));
        await _cluster.Ada("volumes backup kept#0");
        await _cluster.Ada("volumes backup kept#0");

        await _cluster.Ada("service rollback kept");

        Assert.Equal(3, (int?)(await Mesos.Json("service status kept", "ada"))["backup"]!["keep"]!["last"]);
        var lower = Service("kept", Idle, _cluster.Backup("kept", "stop: false, keep: {last: 1}"));
        await Mesos.Refused("deletes 1 more of its backups", "service run -", "ada", lower);
        await _cluster.Ada("service run - --delete_backups", lower);
        const string WithLogin = "backup: {repository: 'rest:http://ada:pw@127.0.0.1:1/', passwordSecret: backup-key, stop: false},";
        await Mesos.Refused("has a password", "service run -", "ada", Service("kept", Idle, WithLogin));
    }

    [Fact]
    public async Task One_command_changes_the_password_of_the_repository_and_its_secret()
    {
        await _cluster.Ada("secret set own-key", "first");
        await Run("rekeyed", $"backup: {{repository: '{_cluster.Shared}/rekeyed', passwordSecret: own-key, stop: false}},");
        await _cluster.Ada("volumes backup rekeyed#0");
        Assert.Contains("backup:", await _cluster.Ada("secret list"), StringComparison.Ordinal);
        await Mesos.Refused("mesos volumes password", "secret set own-key", "ada", "second");

        await _cluster.Ada("volumes password rekeyed", "second");

        await _cluster.Ada("volumes verify rekeyed#0");
        const string Restic = "restic --no-cache --no-lock -r shared/rekeyed snapshots";
        await _cluster.Shell($"RESTIC_PASSWORD=second {Restic}; if RESTIC_PASSWORD=first {Restic}; then exit 1; fi");
    }

    private async Task<JsonArray> Backups(string service) => (await Mesos.Json($"volumes backups {service}", "ada")).AsArray();

    /// <summary>Returns the directory of the copy's volume.</summary>
    private async Task<string> Run(string service, string fields)
    {
        await _cluster.Ada("service run -", Service(service, Idle, fields));
        return (await _cluster.Copy(service)).Directory;
    }
}
