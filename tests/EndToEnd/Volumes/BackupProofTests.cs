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
    [InlineData("drawn2", 2), InlineData("drawn3", 3), InlineData("drawn-new", 4)]
    public async Task Longer_histories_keep_their_content(string name, int seed)
    {
        var history = new VolumeHistory(_cluster, name, seed);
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
    public async Task A_later_backup_replaces_data_that_has_rotted()
    {
        var volume = await Run("healed", _cluster.Backup("healed-new", "stop: false"));
        await _cluster.Shell($"head -c 300000 /dev/urandom | tee original > '{volume}/blob'");
        await _cluster.Ada("volumes backup healed#0");
        await _cluster.Shell("printf rot | dd of=$(ls -S shared/healed-new/data/*/* | head -n 1) bs=1 seek=1000 conv=notrunc");
        await Mesos.Refused("cannot be restored", "volumes verify healed#0", "ada");

        await _cluster.Ada("volumes backup healed#0");

        await _cluster.Ada("volumes restore healed#0");
        await _cluster.Shell($"cmp original '{(await _cluster.Copy("healed")).Directory}/blob'");
    }

    [Fact]
    public async Task A_backup_whose_after_fails_is_kept_and_pushes_out_no_other()
    {
        var volume = await Run("untidy", _cluster.Backup("untidy", "before: 'true', after: 'test ! -e data/stuck', keep: {last: 1}"));
        await _cluster.Ada("volumes backup untidy#0");
        await _cluster.Shell($"touch '{volume}/stuck'");

        await Mesos.Refused("is saved, but backup.after has failed", "volumes backup untidy#0", "ada");

        var listed = (await Mesos.Json("volumes backups untidy --refresh", "ada")).AsArray();
        Assert.Equal(["good", "good"], listed.Select(backup => (string?)backup!["state"]));
        Assert.Contains("the backup of untidy#0 has failed", (await Mesos.Try("status", "ada")).Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repository_that_cannot_be_created_names_the_cause()
    {
        await _cluster.Shell("mkdir -m 755 shared/closed");
        await Run("shut", _cluster.Backup("closed/shut", "stop: false"));

        await Mesos.Refused("permission denied", "volumes backup shut#0", "ada");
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
    public async Task One_command_changes_the_password_of_all_repositories_or_of_none_and_locks_nobody_out()
    {
        await _cluster.Ada("secret set own-key", "first");
        foreach (var name in new[] { "key-a", "key-b-new", "key-gone", "key-unused" })
        {
            await Run(name, PolicyOf(name, "own-key"));
            if (name != "key-unused") await _cluster.Ada($"volumes backup {name}#0");
        }

        await _cluster.Ada("service stop key-gone --destroy_volumes");
        Assert.Contains("backup:", await _cluster.Ada("secret list"), StringComparison.Ordinal);
        await Mesos.Refused("mesos volumes password", "secret set own-key", "ada", "second");

        await _cluster.Shell("mv shared/key-b-new shared/away");
        await Mesos.Refused("repository", "volumes password key-a", "ada", "second");
        Assert.Equal("first", await PasswordsOf("key-a"));
        await _cluster.Shell("mv shared/away shared/key-b-new");
        await Mesos.Refused("was interrupted", "volumes password key-a", "ada", "third");
        await _cluster.Ada("volumes password key-a --abandon");

        await _cluster.Ada("volumes password key-a", "second");

        Assert.Equal(("second", "second"), (await PasswordsOf("key-a"), await PasswordsOf("key-b-new")));
        await _cluster.Ada("volumes verify key-a#0");
        var secrets = (await Mesos.Json("secret list", "ada")).AsArray().Select(secret => (string)secret!["name"]!);
        await Run("key-gone", PolicyOf("key-gone", secrets.Single(name => name.StartsWith("own-key.", StringComparison.Ordinal))));
        await _cluster.Ada("volumes restore key-gone#0");

        string PolicyOf(string name, string secret) =>
            _cluster.Backup(name, "stop: false").Replace("backup-key", secret, StringComparison.Ordinal);

        async Task<string> PasswordsOf(string name) => (await _cluster.Shell($"""
            for word in first second; do
                RESTIC_PASSWORD=$word restic --no-cache --no-lock -r shared/{name} snapshots > /dev/null 2>&1 && echo $word || true
            done
            """)).Trim();
    }

    [Fact]
    public async Task A_new_password_leaves_the_key_of_a_service_that_spells_the_repository_differently()
    {
        foreach (var (name, repository) in new[] { ("twin-a", "twins"), ("twin-b", "twins/") })
        {
            await _cluster.Ada($"secret set {name}", "same");
            await Run(name, _cluster.Backup(repository, "stop: false").Replace("backup-key", name, StringComparison.Ordinal));
            await _cluster.Ada($"volumes backup {name}#0");
        }

        await Mesos.Refused("Another service uses this repository", "volumes password twin-a", "ada", "other");

        await _cluster.Ada("volumes verify twin-b#0");
    }

    [Fact]
    public async Task A_backup_whose_file_was_away_for_a_while_is_restored()
    {
        var volume = await Run("patchy", _cluster.Backup("patchy", "stop: false"));
        await _cluster.Shell($"head -c 300000 /dev/urandom | tee patchy > '{volume}/blob'");
        await _cluster.Ada("volumes backup patchy#0");
        var pack = (await _cluster.Shell("ls -S shared/patchy/data/*/* | head -n 1")).Trim();
        await _cluster.Shell($"mv {pack} pack; rm '{volume}/blob'; echo > '{volume}/note'");
        await Mesos.Refused("cannot be restored", "volumes verify patchy#0", "ada");
        await _cluster.Ada("volumes backup patchy#0");

        await _cluster.Shell($"mv pack {pack}");

        await _cluster.Ada($"volumes restore patchy#0 --backup={(await Backups("patchy"))[1]!["id"]}");
        await _cluster.Shell($"cmp patchy '{(await _cluster.Copy("patchy")).Directory}/blob'");
    }

    private async Task<JsonArray> Backups(string service) => (await Mesos.Json($"volumes backups {service}", "ada")).AsArray();

    /// <summary>Returns the directory of the copy's volume.</summary>
    private async Task<string> Run(string service, string fields)
    {
        await _cluster.Ada("service run -", Service(service, Idle, fields));
        return (await _cluster.Copy(service)).Directory;
    }
}
