using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Volumes.VolumeCluster;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

/// <summary>Export, import, backup, restore and move with the real tar, restic and rsync, as a member of a team.</summary>
public sealed class VolumeDataTests : IClassFixture<VolumeCluster>
{
    private const string Idle = "exec sleep 100000";

    /// <summary>The files that copying tools get wrong.</summary>
    private const string AwkwardFiles = """
        mkdir -p tree/empty locked; echo text > tree/file; ln tree/file hard; ln -s /etc/passwd outside; ln -s tree/file inside
        truncate -s 40M sparse; echo end >> sparse; mkfifo pipe; echo odd > "$(printf 'new\nline [*]')"; echo dash > ./-n
        echo latin > "$(printf 'caf\351')"; echo kept > locked/file; chmod 555 locked; chmod 640 tree/file; touch -d 2001-02-03 tree/file
        python3 -c 'import os; [os.setxattr(file, name, b"\0\377") for file in ("sparse", "-n") for name in (b"user.a", b"user.caf\351")]'
        """;

    private readonly VolumeCluster _cluster;

    public VolumeDataTests(VolumeCluster cluster)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        _cluster = cluster;
    }

    private Operator Mesos => _cluster.Mesos;

    [Fact]
    public async Task A_service_that_gets_another_user_goes_on_writing_its_files()
    {
        const string Script = $"umask 077; mkdir -p data/d; id -un >> data/d/users; {Idle}";
        await Mesos.Run("service run -", input: Service("heir", Script, "user: daemon, role: shop,"));
        var file = $"{(await _cluster.Copy("heir")).Directory}/d/users";
        await Eventually.Holds("the first user has written", () => File.Exists(file) && File.ReadAllText(file) == "daemon\n");

        await Mesos.Run("service run -", input: Service("heir", Script, "user: nobody, role: shop,"));

        await Eventually.Holds("the second user has written", () => File.ReadAllText(file) == "daemon\nnobody\n");
    }

    [Theory]
    [InlineData("all-ada", "ada", "user: daemon, role: shop,", "chown -R daemon: .")]
    [InlineData("all-new", "ada", "user: daemon, role: shop,", "chown -R daemon: .")]
    [InlineData("all-admin", "admin", "user: root, role: shop,", "chown -h 1234:5678 . tree/file inside tree sparse; chmod 2770 .")]
    public async Task Each_way_of_copying_keeps_owners_links_and_awkward_names(string name, string user, string owner, string chown)
    {
        await Mesos.Run("service run -", user, Service(name, Idle, owner + _cluster.Backup(name, "stop: true")));
        var first = await _cluster.Copy(name);
        await _cluster.Shell($"cd '{first.Directory}'; {AwkwardFiles}\n{chown}");
        var expected = await Describe(first.Directory);

        await Mesos.Run($"volumes export {name}#0 > {name}.tar", user);
        await Mesos.Run($"volumes backup {name}#0", user);
        Assert.Contains("./tree/file", await _cluster.Shell($"tar tf {name}.tar"), StringComparison.Ordinal);

        List<string> used = [first.Directory];
        await Check($"move {name}#0 {OtherThan(first.Host)}", OtherThan(first.Host));
        await Check($"import {name}#0 {first.Host} < {name}.tar", first.Host);
        await Check($"restore {name}#0 {first.Host}", first.Host);

        // Every old volume stays, and is marked.
        Assert.Equal(expected, await Describe(first.Directory));
        await Eventually.Holds("the marks are made", () => used[..^1].TrueForAll(old => Directory.Exists(old.Replace("#0", "#replaced"))));
        await Mesos.Run($"volumes destroy '{Path.GetFileName(first.Directory)}' --yes");
        await Eventually.Holds("the mark goes with its volume", () => !Directory.Exists(first.Directory.Replace("#0", "#replaced")));

        async Task Check(string command, string host)
        {
            Assert.Contains("stays on", await Mesos.Run($"volumes {command}", user), StringComparison.Ordinal);
            var copy = await _cluster.Copy(name);
            Assert.Equal(host, copy.Host);
            Assert.DoesNotContain(copy.Directory, used);
            Assert.Equal(expected, await Describe(copy.Directory));
            Assert.InRange(int.Parse(await _cluster.Shell($"stat -c %b '{copy.Directory}/sparse'"), null), 1, 1000);
            used.Add(copy.Directory);
        }
    }

    [Fact]
    public async Task A_bad_archive_changes_nothing_outside_and_leaves_the_copy_on_its_volume()
    {
        await Mesos.Run("service run -", input: Service("guarded", Idle, "user: root, role: shop,"));
        var before = await _cluster.Copy("guarded");
        var victim = $"{Mesos.Folder}/victim";
        Mesos.Write("archives.py", $$"""
            import io, tarfile
            def write(name, *members):
                with tarfile.open(name + ".tar", "w") as archive:
                    for path, kind, link in members:
                        member = tarfile.TarInfo(path)
                        member.type, member.linkname, member.mode = kind, link, 0o777
                        member.size = 4 if kind == tarfile.REGTYPE else 0
                        archive.addfile(member, io.BytesIO(b"evil"))
            file, symlink, hardlink, folder = tarfile.REGTYPE, tarfile.SYMTYPE, tarfile.LNKTYPE, tarfile.DIRTYPE
            up = "../" * 20 + "{{victim[1..]}}"
            write("dots", (up + "/file", file, ""))
            write("absolute", ("{{victim}}/file", file, ""))
            write("symlink", ("way", symlink, "{{victim}}"), ("way/file", file, ""))
            write("chain", ("a", symlink, "b"), ("b", symlink, up), ("a/file", file, ""))
            write("hardlink", ("same", hardlink, "{{victim}}/file"), ("same", file, ""))
            write("mode", ("d", folder, ""), ("d", symlink, "{{victim}}"))
            write("plain", ("one", file, ""), ("two", file, ""))
            """);
        await _cluster.Shell($"mkdir -m 700 {victim}; echo safe > {victim}/file; python3 archives.py; head -c 1024 plain.tar > cut.tar");
        await _cluster.Shell("gzip -k plain.tar; cat plain.tar plain.tar > twice.tar; yes | head -c 20000 > text.tar");
        var untouched = await Describe(victim);

        await Mesos.Refused("gzip -dc", "volumes import guarded#0 < plain.tar.gz");
        await Mesos.Refused("0 bytes", "volumes import guarded#0 < /dev/null");
        await Mesos.Refused("cut off", "volumes import guarded#0 < cut.tar");
        await Mesos.Refused("more data follows", "volumes import guarded#0 < twice.tar");
        await Mesos.Refused("does not look like a tar", "volumes import guarded#0 < text.tar");
        await Mesos.Refused("'..'", "volumes import guarded#0 < dots.tar");
        Assert.Equal(before, await _cluster.Copy("guarded"));
        await Eventually.Holds("the half-filled volumes are gone", () =>
            _cluster.VolumesOn(A, "guarded").Length + _cluster.VolumesOn(B, "guarded").Length == 1);

        foreach (var archive in new[] { "absolute", "symlink", "chain", "hardlink", "mode" })
        {
            await Mesos.Try($"volumes import guarded#0 < {archive}.tar");
            Assert.Equal(untouched, await Describe(victim));
        }
    }

    [Fact]
    public async Task Scheduled_backups_run_their_commands_keep_the_newest_and_fill_another_service()
    {
        const string Policy = "keep: {last: 2}, before: 'date +%N > data/dump', after: 'rm data/dump'";
        await _cluster.Ada("service run -", Service("notes", Idle, _cluster.Backup("notes", Policy), "data log"));
        var copy = await _cluster.Copy("notes");
        await _cluster.Shell($"echo entry > '{(await _cluster.Copy("notes", 1)).Directory}/journal'");
        await _cluster.Ada("volumes backup notes#0");
        var oldest = (string)(await Mesos.Json("volumes backups notes", "ada"))[0]!["id"]!;

        // A change of the backup replaces no copy.
        await _cluster.Ada("service run -", Service("notes", Idle, _cluster.Backup("notes", $"{Policy}, cron: '* * * * * *'"), "data log"));
        await Eventually.Holds("the oldest backup is removed", async () =>
            !(await _cluster.Ada("volumes backups notes")).Contains(oldest, StringComparison.Ordinal));
        await _cluster.Ada("service run -", Service("notes", Idle, _cluster.Backup("notes", Policy), "data log"));
        Assert.Equal("the schedule", (string?)(await _cluster.Outcome("notes"))["requestedBy"]);

        // Each dump replaces the whole volume, so the two backups before the newest stay.
        Assert.Equal(3, (await Mesos.Json("volumes backups notes#0 --refresh", "ada")).AsArray().Count);
        Assert.Equal(copy, await _cluster.Copy("notes"));
        Assert.Empty(Directory.GetFiles(copy.Directory));

        await _cluster.Ada("service run -", Service("staging", Idle, "instances: 0,", "data log"));
        await Mesos.Refused("has no backup", $"volumes restore staging#0 --from=notes#0 --backup={oldest}", "ada");
        await _cluster.Ada("volumes restore staging#0 --from=notes#0");
        await _cluster.Ada("service scale staging 1");
        Assert.True(File.Exists($"{(await _cluster.Copy("staging")).Directory}/dump"));

        // An archive of several volumes has a directory for each.
        await _cluster.Ada("volumes export staging#0 --stop > staging.tar");
        await _cluster.Ada("volumes import notes#0 < staging.tar");
        Assert.Equal("entry\n", await File.ReadAllTextAsync($"{(await _cluster.Copy("notes", 1)).Directory}/journal"));
        Assert.Equal(["dump"], Directory.GetFileSystemEntries((await _cluster.Copy("notes")).Directory).Select(Path.GetFileName));
    }

    [Fact]
    public async Task A_backup_that_fails_is_a_problem_until_one_succeeds()
    {
        const string Commands = "before: 'test ! -e data/broken || { echo no dump >&2; exit 3; }', after: 'touch data/after'";
        var policy = _cluster.Backup("frail", Commands);
        await _cluster.Ada("service run -", Service("frail", Idle, policy));
        var volume = (await _cluster.Copy("frail")).Directory;

        await _cluster.Shell($"touch '{volume}/broken'");
        await Mesos.Refused("backup.before has failed: Command exited with status 3: no dump", "volumes backup frail#0", "ada");
        Assert.True(File.Exists($"{volume}/after"));
        Assert.Contains("the backup of frail#0 has failed", (await Mesos.Try("status", "ada")).Printed, StringComparison.Ordinal);

        // restic would keep a snapshot without the file that it cannot read.
        await _cluster.Shell($"cd '{volume}'; rm broken; echo private > unreadable; chmod 600 unreadable");
        await Mesos.Refused("permission denied", "volumes backup frail#0", "ada");
        Assert.Empty((await Mesos.Json("volumes backups frail#0 --refresh", "ada")).AsArray());
        await Mesos.Refused("unreadable", "volumes move frail#0", "ada");

        await _cluster.Shell($"rm '{volume}/unreadable' '{volume}/after'");
        await _cluster.Ada("volumes backup frail#0");
        Assert.DoesNotContain("frail", (await Mesos.Try("status", "ada")).Printed, StringComparison.Ordinal);
        await Mesos.Refused("in use by", "secret remove backup-key", "ada");

        // A file server that is not mounted must not get a new repository in its place.
        Directory.Move($"{_cluster.Shared}/frail", $"{_cluster.Shared}/frail-away");
        await Mesos.Refused("unable to open config file", "volumes backup frail#0", "ada");
        Assert.False(Directory.Exists($"{_cluster.Shared}/frail"));

        await _cluster.Ada("secret set backup-url", "rest:http://ada:hun%ter2@127.0.0.1:1/frail");
        const string ByUrl = "backup: {secretEnv: {RESTIC_REPOSITORY: backup-url}, passwordSecret: backup-key, stop: false},";
        await _cluster.Ada("service run -", Service("frail", Idle, ByUrl));
        await Mesos.Refused("invalid URL escape", "volumes backup frail#0", "ada");
        Assert.DoesNotMatch("open sesame|hun%ter2", Mesos.Transcript);
    }

    [Fact]
    public async Task A_backup_spares_the_live_lock_of_another_user_and_is_not_failed_by_an_abandoned_one()
    {
        var repository = $"{_cluster.Shared}/locked";
        await _cluster.Ada("service run -", Service("locked", Idle, _cluster.Backup("locked", "stop: false, keep: {last: 1}")));
        await _cluster.Copy("locked");
        await _cluster.Ada("volumes backup locked#0");

        // This restic holds its lock while it waits for a writer of the pipe.
        const string Restic = "RESTIC_PASSWORD='open sesame' exec restic --no-cache -r $1 backup --stdin <> $1.pipe";
        await using var other = TestShell.Start($"mkfifo $1.pipe; {Restic}", repository);
        await Eventually.Holds("the other restic has its lock", () => Locks().Length == 1);
        var held = Locks();
        await _cluster.Shell($"chown daemon {held[0]}");

        await _cluster.Ada("volumes backup locked#0");
        Assert.Equal(held, Locks());

        await other.Kill9();
        await _cluster.Ada("volumes backup locked#0");
        Assert.Single((await Mesos.Json("volumes backups locked", "ada")).AsArray());
        Assert.Equal(3, Directory.GetFiles($"{repository}/snapshots").Length);

        string[] Locks() => [.. Directory.GetFiles($"{repository}/locks").Where(path => Path.GetFileName(path).Length == 64)];
    }

    [Fact]
    public async Task A_backup_removes_a_lock_that_nobody_has_renewed()
    {
        await _cluster.Ada("service run -", Service("expired", Idle, _cluster.Backup("expired", "stop: false")));
        await _cluster.Copy("expired");
        await _cluster.Ada("volumes backup expired#0");

        // restic's files have a nonce, the text under AES-256-CTR, and its Poly1305-AES.
        await _cluster.Shell("""
            RESTIC_PASSWORD='open sesame' restic --no-cache --no-lock -q -r shared/expired cat masterkey > masterkey
            hex() { od -An -v -tx1 | tr -d ' \n'; }
            key() { grep "\"$1\"" masterkey | cut -d '"' -f 4 | base64 -d | hex; }
            head -c 16 /dev/urandom > nonce
            echo '{"time":"2020-01-01T00:00:00Z","exclusive":true,"hostname":"gone","pid":1}' \
                | openssl enc -aes-256-ctr -K $(key encrypt) -iv $(hex < nonce) > sealed
            pad=$(openssl enc -aes-128-ecb -nopad -K $(key k) < nonce | hex)
            openssl mac -binary -macopt hexkey:$(key r)$pad -in sealed POLY1305 | cat nonce sealed - > lock
            install -o daemon lock shared/expired/locks/$(sha256sum < lock | cut -c 1-64)
            """);

        await _cluster.Ada("volumes backup expired#0");

        Assert.Empty(Directory.GetFiles($"{_cluster.Shared}/expired/locks"));
    }

    [Fact]
    public async Task Backups_of_an_emptied_or_a_new_volume_keep_the_last_one_with_the_old_data()
    {
        await _cluster.Ada("service run -", Service("wiped", Idle, _cluster.Backup("wiped", "stop: false, keep: {last: 1}")));
        var volume = (await _cluster.Copy("wiped")).Directory;
        await _cluster.Shell($"seq 1000 > '{volume}/orders'");
        await BackUp();
        await _cluster.Shell($"seq 900 > '{volume}/orders'");
        var good = Assert.Single(await BackUp());

        await _cluster.Shell($"rm '{volume}/orders'; mkdir fresh; echo new > fresh/version; chmod 777 fresh; tar cf fresh.tar -C fresh .");
        Assert.Contains(good, await BackUp());

        await _cluster.Shell($"echo 42 > '{volume}/pid'");
        Assert.Contains(good, await BackUp());

        await _cluster.Ada("volumes import wiped#0 < fresh.tar");
        await _cluster.Copy("wiped");
        Assert.Equal(3, (await BackUp()).Count);
        await _cluster.Ada($"volumes restore wiped#0 --backup={good}");
        Assert.Equal(900, (await File.ReadAllLinesAsync($"{(await _cluster.Copy("wiped")).Directory}/orders")).Length);

        async Task<List<string>> BackUp()
        {
            await _cluster.Ada("volumes backup wiped#0");
            return [.. (await Mesos.Json("volumes backups wiped", "ada")).AsArray().Select(entry => (string)entry!["id"]!)];
        }
    }

    [Fact]
    public async Task Backups_of_a_database_that_has_initialised_itself_again_keep_the_last_one_of_the_old_database()
    {
        await _cluster.Ada("service run -", Service("anew", Idle, _cluster.Backup("anew", "stop: false, keep: {last: 1}")));
        var volume = (await _cluster.Copy("anew")).Directory;
        var good = Assert.Single(await BackUpAfter("echo kept > .settings; mkdir db; seq 1000 > db/orders"));

        Assert.Contains(good, await BackUpAfter("rm db/*; yes | head -c 9000 > db/orders"));

        var later = await BackUpAfter("echo row >> db/orders; seq 1000 > db/journal");
        Assert.Contains(good, later);
        Assert.Equal(2, later.Count);

        async Task<List<string>> BackUpAfter(string change)
        {
            await _cluster.Shell($"cd '{volume}'; {change}");
            await _cluster.Ada("volumes backup anew#0");
            return [.. (await Mesos.Json("volumes backups anew", "ada")).AsArray().Select(entry => (string)entry!["id"]!)];
        }
    }

    [Fact]
    public async Task The_sandbox_of_a_task_that_fails_before_its_launch_is_its_teams_and_not_roots()
    {
        await Mesos.Run("login", "eve", await Mesos.Run("user add eve --roles=lab --unix_users=absent"));
        await Mesos.Run("service run - --no-wait", "eve", Service("early", Idle));
        await Eventually.Holds("a task has failed", async () =>
            (await Mesos.Try("status", "eve")).Printed.Contains("does not exist on", StringComparison.Ordinal));

        var logs = await Mesos.Try("logs early", "eve");

        Assert.DoesNotContain("may not read", logs.Printed + logs.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("sandboxes of user root", _cluster.AgentErrors, StringComparison.Ordinal);
        await Mesos.Run("service stop early --destroy_volumes --no-wait", "eve");
    }

    [Fact]
    public async Task The_commands_of_a_pods_backup_run_in_its_main_container()
    {
        await _cluster.Ada("service run -", $$$"""
            { id: pod, {{{_cluster.Backup("pod", "before: 'touch data/dump'")}}} volumes: [{name: data, persistent: {size: 8}}],
              containers: [
                {name: setup, lifecycle: {role: init}, exec: {command: {shell: 'true'}}, resources: {cpus: 0.1, mem: 32}},
                {name: db, exec: {command: {shell: {{{Idle}}} }}, resources: {cpus: 0.1, mem: 32},
                 volumeMounts: [{name: data, mountPath: data}]}] }
            """);

        await _cluster.Ada("volumes backup pod#0");

        Assert.Contains("./dump", await _cluster.Ada("volumes export pod#0 | tar t"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_team_can_neither_read_nor_replace_a_volume()
    {
        await _cluster.Ada("service run -", Service("mine", Idle, _cluster.Backup("mine", "stop: false")));
        await _cluster.Ada("volumes backup mine#0");
        await _cluster.Ada("volumes export mine#0 > mine.tar");
        var operation = (string)(await _cluster.Outcome("mine"))["id"]!;
        await Mesos.Run("service run -", "bob", Service("thief", Idle, "instances: 0,"));

        string[] changes = ["export mine#0 > stolen.tar", "import mine#0 < mine.tar", "backup mine#0", "restore mine#0", "move mine#0"];
        foreach (var command in changes)
        {
            await Mesos.Refused("Not authorized", $"volumes {command}", "bob");
        }

        await Mesos.Refused("does not exist", "volumes backups mine", "bob");
        await Mesos.Refused("Not authorized", $"volumes cancel {operation}", "bob");
        await Mesos.Refused("has no 'backup'", "volumes restore thief#0 --from=mine#0", "bob");
        await Mesos.Refused("backup-key", "service run -", "bob", Service("thief", Idle, _cluster.Backup("mine", "stop: false")));

        // An operator's request must not run one team's variables as another team's user either.
        await Mesos.Refused("has no 'backup'", "volumes backups thief#0 --from=mine#0");
        Assert.Empty((await Mesos.Json("volumes operations", "bob")).AsArray());
        Assert.Matches(@"ada .*volume-operations/mine/0/export", await Mesos.Run("audit"));
        Assert.Matches(@"bob .*volume-operations/mine/0/move", await Mesos.Run("audit"));
    }

    [Fact]
    public async Task A_drain_moves_a_volume_that_has_opted_in_and_all_that_mounts_it()
    {
        const string Group = """
            id: gallery
            volumes: [{id: photos, size: 16, moveOnDrain: true}]
            apps:
              - {id: web, cpus: 0.1, mem: 32, portDefinitions: [], mounts: [{volume: photos, path: photos}],
                 cmd: 'echo $HOST >> photos/hosts; exec sleep 100000'}
            """;
        await _cluster.Ada("service run -", Group);
        var host = (await _cluster.Copy("gallery/photos.volume")).Host;
        var preview = await Mesos.Run($"drain {host} --dry_run");
        Assert.Matches("moves +gallery/photos.volume", preview);
        Assert.Matches("moves +gallery/web", preview);

        await Mesos.Run($"drain {host} --yes");
        var moved = await _cluster.Copy("gallery/photos.volume");
        await Mesos.Run($"undrain {host}");

        Assert.Equal("a drain", (string?)(await _cluster.Outcome("gallery/photos.volume"))["requestedBy"]);
        await Eventually.Holds("the web server has followed", () =>
            File.ReadAllText($"{moved.Directory}/files/hosts").Contains(moved.Host));
        Assert.Equal([host, OtherThan(host)], await File.ReadAllLinesAsync($"{moved.Directory}/files/hosts"));

        // The archive of a shared volume has what its users see.
        Assert.Equal("./\n./hosts", (await _cluster.Ada("volumes export gallery/photos.volume#0 | tee photos.tar | tar t")).Trim());
        await _cluster.Ada("volumes import gallery/photos.volume#0 < photos.tar");
        Assert.Equal(host, (await File.ReadAllLinesAsync($"{(await _cluster.Copy("gallery/photos.volume")).Directory}/files/hosts"))[0]);
    }

    [Fact]
    public async Task A_move_sends_a_file_again_that_has_changed_under_the_same_size_and_time()
    {
        await _cluster.Ada("service run -", Service("sly", $"trap '{_cluster.WaitAt("stop")}; exit' TERM; sleep 100000 & wait",
            "taskKillGracePeriodSeconds: 600,"));
        var copy = await _cluster.Copy("sly");
        await _cluster.Shell($"cd '{copy.Directory}'; echo old > file; echo x > gone; touch -d 2001-02-03 file; chown daemon: *");

        _cluster.Hold("stop");
        await _cluster.Ada("volumes move sly#0 --no-wait");
        await _cluster.Reached("stop");
        await Mesos.Refused("is under way", "volumes move sly#0", "ada");
        await _cluster.Shell($"cd '{copy.Directory}'; echo new > file; touch -d 2001-02-03 file; rm gone");
        _cluster.Release("stop");

        Assert.Equal("succeeded", (string?)(await _cluster.Outcome("sly"))["state"]);
        Assert.Equal(await Describe(copy.Directory), await Describe((await _cluster.Copy("sly")).Directory));
    }

    /// <summary>Each entry with its type, mode, owner and link, and each file with its time, its number of names and its content.</summary>
    private Task<string> Describe(string directory) => _cluster.Shell($$"""
        cd '{{directory}}'
        { find . -printf '%p %y %m %U:%G %l\n' -type f -printf '%p %n %Ts\n' -exec sha256sum {} +; } | LC_ALL=C sort
        python3 -c 'import os; print(ascii(sorted((file, name, os.getxattr(file, name)) for file in os.listdir()
            if not os.path.islink(file) for name in os.listxattr(file))))'
        """);
}
