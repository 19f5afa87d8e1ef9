using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Walls.WalledCluster;

namespace MesosOrleans.Tests.EndToEnd.Walls;

/// <summary>The kernel keeps teams apart, and their images run as they do for root.</summary>
[Collection(SharedWalledCluster.Name)]
public sealed class TeamWallTests
{
    private const string Volume = "{containerPath: data, mode: RW, persistent: {size: 256}}";

    private const string Serve = """
        python -c 'import socket, sys
        server = socket.socket(socket.AF_UNIX); server.bind("\0" + sys.argv[1]); server.listen()
        while True: server.accept()[0].send(b"abstract-" + sys.argv[2].encode())' $SHARED $OF &
        """;

    private const string Ask = """
        python -c 'import socket, sys
        client = socket.socket(socket.AF_UNIX); client.connect("\0" + sys.argv[1]); print(client.recv(99).decode())' $SHARED
        """;

    /// <summary>An image has no Python, so it gets the machine's.</summary>
    private const string Python = "python() { if [ -d /host/usr ]; then ln -sf usr/lib usr/lib64 /host/; chroot /host python3 \"$@\"; "
        + "else /usr/bin/python3 \"$@\"; fi; }; ";

    /// <summary>What a task has, how it makes it, and how to find it. The word ends in <c>-of-shop</c> only when it runs.</summary>
    private static readonly (string Thing, string Make, string Find)[] Things =
    [
        ("arguments", "sh -c 'sleep 100000; true' arguments-$OF &", "cat /proc/[0-9]*/cmdline"),
        ("variables", "MARK=variables-$OF sleep 100000 &", "cat /proc/[0-9]*/environ"),
        ("tmp", "echo tmp-$OF > /tmp/mark", "cat /tmp/mark /proc/[0-9]*/root/tmp/mark"),
        ("vartmp", "echo vartmp-$OF > /var/tmp/mark", "cat /var/tmp/mark"),
        ("shm", "echo shm-$OF > /dev/shm/mark", "cat /dev/shm/mark"),
        ("lock", "echo lock-$OF > /run/lock/mark", "cat /run/lock/mark"),
        ("home", "echo home-$OF > $HOME/own", "cat $(getent passwd $(id -u) | cut -d: -f6)/own"),
        ("ipc", "ipcmk -M 54321 -p 666", "grep -q 54321 /proc/sysvipc/shm && echo ipc-$OF"),
        ("abstract", Serve, Ask),
        ("sandbox", "chmod 755 .; echo sandbox-$OF > mark; pwd -P > $SHARED/sandbox", "cat $(cat $SHARED/sandbox)/mark"),
        ("volume", "chmod 755 data/; echo volume-$OF > data/mark; (cd data; pwd -P) > $SHARED/volume", "cat $(cat $SHARED/volume)/mark"),
    ];

    private readonly WalledCluster _cluster;

    public TeamWallTests(WalledCluster cluster)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "namespaces need root");
        _cluster = cluster;
    }

    private Operator Mesos => _cluster.Mesos;

    private string Prelude => $"OF=of; OF=$OF-shop; SHARED={_cluster.Shared}; {Python}";

    [Fact]
    public async Task No_kind_of_another_teams_task_finds_what_the_own_session_finds()
    {
        var make = Prelude + string.Join('\n', Things.Select(thing => thing.Make)) + "\nexec sleep 100000";
        await Mesos.Run("service run -", "ada", $$"""
            {id: owner, cpus: 0.1, mem: 64, portDefinitions: [], {{On(A)}}, cmd: {{Quote(make)}},
             container: {type: MESOS, volumes: [{{Volume}}]} }
            """);
        var searches = string.Join(';', Things.Select(thing => thing.Find));
        var look = Prelude + $"({searches}) 2> /dev/null | grep -aoE '[a-z]+-of-sho[p]' | sort -u";
        var all = string.Join('\n', Things.Select(thing => $"{thing.Thing}-of-shop").Order(StringComparer.Ordinal));
        await Eventually.Holds("the owner sees all", async () => await _cluster.Exec("ada", "owner", "set +e; " + look) == all);
        await _cluster.RestartAgent(A);
        Assert.Equal($"team-shop\n{all}", await _cluster.Exec("ada", "owner", "set +e; id -un; " + look));

        look += "; echo looked";
        var mounted = $"container: {{type: MESOS, volumes: [{{containerPath: {_cluster.Shared}, hostPath: {_cluster.Shared}, mode: RO}}, "
            + $"{{containerPath: /host/usr, hostPath: /usr, mode: RO}}], docker: {{image: '{Image}'}} }}, taskKillGracePeriodSeconds: 0,";

        // A team shares its abstract sockets, as it shares its ports.
        foreach (var (user, found) in new[] { ("bob", "looked"), ("ada", "abstract-of-shop\nlooked") })
        {
            await _cluster.Idle(user, "entered", mounted);
            var (plain, imaged) = (_cluster.Job(user, "plain", look), _cluster.Job(user, "imaged", look, mounted));
            Assert.Equal([found, found, found], await Task.WhenAll(plain, imaged, _cluster.Exec(user, "entered", "set +e; " + look)));
            await Mesos.Run("service stop entered", user);
        }

        await Mesos.Run("service run -", "bob", $$"""
            {id: spies, scheduling: {placement: {constraints: [{fieldName: hostname, operator: IS, value: '{{A}}'}]} },
             containers: [{name: spy, resources: {cpus: 0.1, mem: 64},
                           exec: {command: {shell: {{Quote(look + "; exec sleep 100000")}} } } }]}
            """);
        await Eventually.Holds(
            "the pod has looked", async () => (await Mesos.Try("logs spies", "bob")).Printed.Contains("looked", StringComparison.Ordinal));
        Assert.DoesNotContain("of-shop", await Mesos.Run("logs spies", "bob"), StringComparison.Ordinal);
        Assert.Equal("looked", await _cluster.Exec("bob", "spies", "set +e; " + look));
        await Mesos.Run("service stop spies", "bob");
        await Mesos.Run("service stop owner --destroy_volumes", "ada");
    }

    [Fact]
    public async Task No_host_path_leads_behind_the_walls()
    {
        const string Plain = "container: {type: MESOS, volumes: [{containerPath: host, hostPath: /proc, mode: RO}]},";
        Assert.Equal("1", await _cluster.Job("bob", "own-proc", "tr '\\0' ' ' < host/1/cmdline | grep -c -e --walls", Plain));

        foreach (var (name, path) in new[] { ("proc", "/proc"), ("root", "/"), ("work", $"{Mesos.Folder}/{A}") })
        {
            var volume = $"{{containerPath: /host, hostPath: '{path}', mode: RO}}";
            var fields = $"container: {{type: MESOS, docker: {{image: '{Image}'}}, volumes: [{volume}]}},";
            var answer = await _cluster.TryJob("bob", $"mounts-{name}", "true", fields);
            Assert.Contains("a team's task cannot mount", answer.Errors, StringComparison.Ordinal);
        }

        var fetch = await _cluster.TryJob("bob", "fetches-proc", "true", "fetch: [{uri: /proc/1/cmdline}],");
        Assert.Contains("only root's task can fetch from /proc", fetch.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_read_only_volume_is_read_only_by_its_own_path_and_a_pod_shares_its_temporary_files()
    {
        await Mesos.Run("service run -", "ada", $$"""
            id: paths
            volumes: [{id: files, size: 16}]
            apps:
              - {id: writer, cpus: 0.1, mem: 32, cmd: 'cd in; pwd -P > path; exec sleep 100000', mounts: [{volume: files, path: in}]}
              - {id: reader, cpus: 0.1, mem: 32, cmd: exec sleep 100000, mounts: [{volume: files, path: in, mode: RO}]}
            pods:
              - id: pair
                containers:
                  - {name: one, resources: {cpus: 0.1, mem: 32},
                     exec: {command: {shell: 'echo a > /tmp/a; echo b > /dev/shm/b; exec sleep 100000'} } }
                  - {name: two, resources: {cpus: 0.1, mem: 32},
                     exec: {command: {shell: 'until cat /tmp/a /dev/shm/b > seen; do sleep 0.1; done; cat seen; exec sleep 100000'} } }
            """);

        const string Write = "test -s in/path; for at in in $(cat in/path); do touch $at/new 2> /dev/null && echo $at; done; echo tried";
        Assert.Equal("tried", await _cluster.Exec("ada", "paths/reader", Write));
        await Eventually.Holds(
            "the files are shared", async () => (await Mesos.Try("logs paths/pair --container=two", "ada")).Printed == "a\nb");
        await Mesos.Run("service stop paths --group --destroy_volumes", "ada");
    }

    [Fact]
    public async Task A_volume_follows_its_service_into_the_namespace_and_out_of_it_and_an_older_backup_does_too()
    {
        await Mesos.Run("secret set old-key", "bob", "open sesame");
        await Deploy("plain", "");
        await _cluster.Exec("bob", "notes", "umask 077; mkdir -p data/sub; echo kept > data/sub/note");
        await Mesos.Run("volumes backup notes#0", "bob");

        await Deploy("alice", $"docker: {{image: '{Image}', parameters: [{{key: user, value: alice}}]}},");
        const string Read = "cat data/sub/note; stat -c %U data/sub/note; id -un";
        Assert.Equal("kept\nalice\nalice", await _cluster.Exec("bob", "notes", Read));
        await Mesos.Run("volumes restore notes#0", "bob");
        Assert.Equal("kept\nalice\nalice", await _cluster.Exec("bob", "notes", Read));

        await Deploy("root", $"docker: {{image: '{Image}'}},");
        await _cluster.Exec("bob", "notes", "chown 0 data/; chown -R 999:999 data/sub; touch data/sub/roots");
        await _cluster.Exec("bob", "notes", "chmod 4400 data/sub/note; chgrp 33 data/sub/roots");
        await Mesos.Run("volumes backup notes#0", "bob");
        await Deploy("plain", "");

        Assert.Equal("kept\nteam-ads\nteam-ads", await _cluster.Exec("bob", "notes", Read));

        Assert.Equal("team-ads", await _cluster.Exec("bob", "notes", "stat -c %G data/sub/roots"));
        var newest = (await Mesos.Json("volumes backups notes", "bob"))[0]!["id"];
        await Mesos.Run($"volumes restore notes#0 --backup={newest}", "bob");
        await _cluster.Exec("bob", "notes", "touch data/sub/new data/top");
        await Mesos.Run("volumes export notes#0 > notes.tar", "bob");
        await Deploy("root", $"docker: {{image: '{Image}'}},");
        const string Owners = "cd data; stat -c '%n %u' top sub sub/note sub/new sub/roots; stat -c %a sub/note";
        const string AsBefore = "top 0\nsub 999\nsub/note 999\nsub/new 999\nsub/roots 0\n4400";
        Assert.Equal(AsBefore, await _cluster.Exec("bob", "notes", Owners));
        await Mesos.Run("volumes import notes#0 < notes.tar", "bob");
        Assert.Equal(AsBefore, await _cluster.Exec("bob", "notes", Owners));
        await Mesos.Run("service stop notes --destroy_volumes", "bob");

        Task<string> Deploy(string version, string image) => Mesos.Run("service run -", "bob", $$"""
            {id: notes, cpus: 0.1, mem: 64, portDefinitions: [], env: {VERSION: {{version}} }, cmd: exec sleep 100000,
             taskKillGracePeriodSeconds: 0, backup: {repository: '{{_cluster.Shared}}/notes', passwordSecret: old-key, stop: false},
             container: {type: {{(image == "" ? "MESOS" : "DOCKER")}}, {{image}} volumes: [{{Volume}}]} }
            """);
    }

    [Fact]
    public async Task A_projects_volume_keeps_its_owners_when_its_holder_starts_anew_or_moves()
    {
        await Mesos.Run("service run -", "ada", $$"""
            id: owned
            volumes: [{id: files, size: 16}]
            apps:
              - {id: server, cpus: 0.1, mem: 32, cmd: exec sleep 100000, taskKillGracePeriodSeconds: 0, {{InImage}}
                 mounts: [{volume: files, path: /data}]}
            """);
        await _cluster.Exec("ada", "owned/server", "mkdir -p /data/db /data/www; chown 999:999 /data/db; chown 33:33 /data/www");
        await _cluster.Exec("ada", "owned/server", "touch /data/key");
        var host = (string?)(await Mesos.Json("service status owned/server", "ada"))["tasks"]![0]!["host"];

        await Mesos.Run("service scale owned/server 0", "ada");
        await Mesos.Run("service restart owned/files.volume", "ada");
        await Mesos.Run($"volumes move owned/files.volume#0 {(host == A ? B : A)}", "ada");
        await Mesos.Run("service scale owned/server 1", "ada");

        await Mesos.Run("service run -", "ada", $$"""
            id: owned
            volumes: [{id: files, size: 16}]
            apps:
              - {id: viewer, cpus: 0.1, mem: 32, cmd: exec sleep 100000, taskKillGracePeriodSeconds: 0, user: alice,
                 container: {docker: {image: '{{Image}}'} }, mounts: [{volume: files, path: /data}]}
            """);

        Assert.Equal("0:0\n999:999\n33:33", await _cluster.Exec("ada", "owned/viewer", "cd /data; stat -c %u:%g key db www"));
        await Mesos.Run("service stop --group owned --destroy_volumes", "ada");
    }

    [Fact]
    public async Task A_pods_volume_keeps_its_owners_whichever_container_comes_first()
    {
        const string Common = "resources: {cpus: 0.1, mem: 32}, lifecycle: {killGracePeriodSeconds: 0}, "
            + "volumeMounts: [{name: data, mountPath: data}], exec: {command: {shell: exec sleep 100000} }";
        const string Db = $"{{name: db, image: {{kind: DOCKER, id: '{Image}'}}, {Common} }}", Side = $"{{name: side, {Common} }}";
        await Deploy(Db);
        await _cluster.Exec("ada", "mixed --container=db", "mkdir -p data/pg; chown 999:999 data/ data/pg; chmod 700 data/ data/pg");

        await Deploy($"{Side}, {Db}");

        await _cluster.Exec("ada", "mixed --container=side", "touch data/pg/dump");
        Assert.Equal("999:999\n999:999", await _cluster.Exec("ada", "mixed --container=db", "stat -c %u:%g data/pg data/pg/dump"));
        await Mesos.Run("service stop mixed --destroy_volumes", "ada");

        Task<string> Deploy(string containers) => Mesos.Run(
            "service run -", "ada", $"{{id: mixed, volumes: [{{name: data, persistent: {{size: 16}} }}], containers: [{containers}]}}");
    }

    [Fact]
    public async Task Tasks_with_and_without_an_image_share_a_projects_volume_whichever_has_it_first()
    {
        const string OnA = $"constraints: [[hostname, IS, '{A}']]";
        const string Common = $"cpus: 0.1, mem: 32, cmd: exec sleep 100000, taskKillGracePeriodSeconds: 0, {OnA}";
        const string Late = "{volume: late, path: late}, {volume: late, path: seen, mode: RO}, {volume: deep, path: deep}";
        const string First = $"{{id: first, {Common}, mounts: [{{volume: early, path: early}}]}}";
        const string Root = $"{{id: root, {Common}, {InImage} mounts: [{{volume: deep, path: /deep}}]}}";
        await Deploy(First, Root, Db("{volume: late, path: /late}"));
        await _cluster.Exec("ada", "lent/first", "umask 77; echo early > early/table");
        await _cluster.Exec("ada", "lent/db", "chmod 700 /late; umask 77; echo late > /late/table");
        await _cluster.Exec("ada", "lent/root", "cd /deep; seq 100 300 | xargs touch; umask 77; mkdir -p 18/pg; echo deep > 18/pg/table");
        await _cluster.Exec("ada", "lent/root", "chown -R 999:999 /deep/18/pg");

        var db = Db("{volume: late, path: /late}, {volume: early, path: /early}");
        await Deploy(First, Root, db, $"{{id: dump, {Common}, mounts: [{Late}]}}");

        const string Dump = "umask 77; cp deep/18/pg/table late/copy; cat seen/table; touch seen/x || echo closed";
        Assert.Equal("late\nclosed", await _cluster.Exec("ada", "lent/dump", Dump));
        Assert.Equal("early\ndeep", await _cluster.Exec("ada", "lent/db", "umask 77; cat /early/table /late/copy | tee /early/copy"));
        Assert.Equal("early\ndeep", await _cluster.Exec("ada", "lent/first", "touch early/table; cat early/copy"));
        await Mesos.Run("service stop --group lent --destroy_volumes", "ada");

        static string Db(string mounts) => $"{{id: db, {Common}, user: postgres, {InImage} mounts: [{mounts}]}}";

        Task<string> Deploy(params string[] apps) => Mesos.Run("service run -", "ada", $$"""
            {id: lent, volumes: [{id: early, size: 16}, {id: late, size: 16}, {id: deep, size: 16}], apps: [{{string.Join(", ", apps)}}]}
            """);
    }

    [Fact]
    public async Task A_new_pods_volume_serves_an_images_user_and_a_container_without_an_image()
    {
        const string Common = "resources: {cpus: 0.1, mem: 32}, lifecycle: {killGracePeriodSeconds: 0}, "
            + "volumeMounts: [{name: data, mountPath: data}], exec: {command: {shell: exec sleep 100000} }";
        await Mesos.Run("service run -", "ada", $$"""
            {id: both, volumes: [{name: data, persistent: {size: 16} }],
             containers: [{name: side, {{Common}} }, {name: db, user: postgres, image: {kind: DOCKER, id: '{{Image}}'}, {{Common}} }]}
            """);

        Assert.Equal("", await Mesos.Run("exec both --container=db -- sh -c 'umask 77; echo rows > data/table'", "ada"));
        Assert.Equal("rows", await Mesos.Run("exec both --container=side -- cat data/table", "ada"));
        await Mesos.Run("service stop both --destroy_volumes", "ada");
    }

    [Fact]
    public async Task A_sidecar_with_another_user_does_not_take_the_pods_volume()
    {
        await Deploy(Container("db", "postgres"));
        await _cluster.Exec("ada", "paired --container=db", "touch data/table");

        await Deploy($"{Container("side", "alice")}, {Container("db", "postgres")}, {Container("last", "alice")}");

        Assert.Equal("999\n999", await _cluster.Exec("ada", "paired --container=db", "stat -c %u data/ data/table"));
        await Mesos.Run("service stop paired --destroy_volumes", "ada");

        Task<string> Deploy(string containers) => Mesos.Run(
            "service run -", "ada", $"{{id: paired, volumes: [{{name: data, persistent: {{size: 16}} }}], containers: [{containers}]}}");

        static string Container(string name, string user) => $$"""
            {name: {{name}}, user: {{user}}, image: {kind: DOCKER, id: '{{Image}}'}, resources: {cpus: 0.1, mem: 32},
             lifecycle: {killGracePeriodSeconds: 0}, volumeMounts: [{name: data, mountPath: data}],
             exec: {command: {shell: exec sleep 100000} } }
            """;
    }

    [Fact]
    public async Task A_new_volume_takes_the_owner_of_the_images_directory()
    {
        const string Script = "cd /var/lib/postgresql; mkdir -p 18/data; chown postgres 18/data; "
            + "su postgres -c 'touch /var/lib/postgresql/18/data/table && echo written'";
        await _cluster.Idle("ada", "nested-data", $$"""
            taskKillGracePeriodSeconds: 0, container: {type: MESOS, docker: {image: '{{Image}}'},
              volumes: [{{Volume}}, {containerPath: /var/lib/postgresql, hostPath: data, mode: RW}]}
            """);

        Assert.Equal("written", await _cluster.Exec("ada", "nested-data", Script));
        await Mesos.Run("service stop nested-data --destroy_volumes", "ada");
    }

    [Fact]
    public async Task An_images_other_users_read_a_volume_of_its_root_which_stays_closed_to_the_machine()
    {
        var fields = $"taskKillGracePeriodSeconds: 0, container: {{type: MESOS, docker: {{image: '{Image}'}}, volumes: [{Volume}]}}";
        await _cluster.Idle("ada", "pages", fields);

        var said = await _cluster.Exec("ada", "pages", "echo hello > data/index; su postgres -c 'cat data/index'; stat -c %a data/");

        Assert.Equal("hello\n750", said);
        const string Write = "chmod 1777 data/; su postgres -c 'touch data/upload' && echo written";
        Assert.Equal("written", await _cluster.Exec("ada", "pages", Write));
        await Mesos.Run("service stop pages --destroy_volumes", "ada");
    }

    [Fact]
    public async Task An_images_user_stays_inside_the_walls_whoever_names_it_and_outlasts_a_partial_update()
    {
        const string Who = "id -u; wc -l < /proc/self/uid_map", Walled = "999\n3";
        await Mesos.Run("service run -", "admin", $$"""
            {id: shop/applied, cpus: 0.1, mem: 32, cmd: exec sleep 100000, taskKillGracePeriodSeconds: 0, {{InImage}} user: postgres,
             acceptedResourceRoles: ['*']}
            """);
        Assert.Equal(Walled, await _cluster.Exec("ada", "applied", Who));

        Assert.DoesNotContain("privilege allow", await Mesos.Run("describe applied", "ada"), StringComparison.Ordinal);
        await Mesos.Refused("IDs up to 65534", "job run -", "ada", $"{{id: huge, cmd: id, {InImage} user: '100000'}}");

        await Patch("""{"env": {"A": "b"}}""");
        Assert.Equal(Walled, await _cluster.Exec("ada", "applied", $"test $A = b; {Who}"));
        await Patch("""{"user": "alice", "env": {"A": "c"}}""");
        Assert.Equal("alice", await _cluster.Exec("ada", "applied", "test $A = c; id -un"));
        await Mesos.Run("service stop applied", "ada");

        var execute = $"execute --name=once --docker_image={Image} --user=postgres --command='{Who}'";
        Assert.Equal(Walled, await Mesos.Run(execute, "ada"));
        Assert.Equal(Walled, await Mesos.Run(execute + " --role=shop"));

        Task Patch(string body) => _cluster.Patch("v2/apps/shop/applied?force=true", body);
    }

    [Fact]
    public async Task An_images_other_users_read_the_sandbox_and_a_member_can_name_one()
    {
        const string Files = "files: [{path: conf, content: hello}],";
        const string Named = $"user: postgres, container: {{docker: {{image: '{Image}'}} }},";

        Assert.Equal("hello", await _cluster.Job("ada", "drops", "su postgres -c 'cat conf'", InImage + Files));
        Assert.Equal("999", await _cluster.Job("ada", "named", "id -u", Named));
        Assert.Equal("999", await _cluster.Job("ada", "named-too", "id -u", InImage + "user: postgres,"));
        await Mesos.Run("service run -", "ada", $$"""
            {id: named-pod, user: postgres,
             containers: [{name: db, image: {kind: DOCKER, id: '{{Image}}'}, resources: {cpus: 0.1, mem: 32},
                           lifecycle: {killGracePeriodSeconds: 0}, exec: {command: {shell: exec sleep 100000} } }]}
            """);
        Assert.Equal("999", await _cluster.Exec("ada", "named-pod", "id -u"));
        await Mesos.Run("service stop named-pod", "ada");
    }

    [Fact]
    public async Task Root_inside_is_the_teams_user_outside_and_gets_only_ordinary_capabilities()
    {
        var mounted = $"volumes: [{{containerPath: /out, hostPath: {_cluster.Shared}, mode: RW}}]";
        await File.WriteAllTextAsync($"{_cluster.Shared}/of-root", "secret");
        File.SetUnixFileMode($"{_cluster.Shared}/of-root", UnixFileMode.UserRead);
        const string Script = "id -u; cat /out/of-root || echo closed; mknod /tmp/disk b 8 0 || echo no-device; "
            + "touch /out/made; grep CapEff /proc/1/status";

        var said = await _cluster.Job("ada", "inside", Script + " 2> /dev/null", With("SYS_PTRACE"));

        Assert.Equal("0\nclosed\nno-device\nCapEff:\t00000000a80c25fb", said);
        await using var owner = TestShell.Start("stat -c %u $1/made", _cluster.Shared);
        await owner.Exit();
        Assert.Equal($"{(await Mesos.Json("team show shop", "ada"))["firstId"]}", owner.Printed.Trim());
        var refused = await _cluster.TryJob("ada", "beyond", "true", With("SYS_ADMIN"));
        Assert.Contains("would reach beyond the team's user namespace", refused.Errors, StringComparison.Ordinal);

        string With(string capability) =>
            $"container: {{type: DOCKER, {mounted}, docker: {{image: '{Image}', parameters: [{{key: cap-add, value: {capability}}}]}} }},";
    }

    [Fact]
    public async Task An_agent_whose_file_system_cannot_map_owners_gets_no_image_of_a_team()
    {
        const string D = "127.0.0.5";
        using var images = new SmallDisk($"{Mesos.Folder}/{D}/containerizer", type: "ramfs");
        await _cluster.AddAgent(D);

        await Mesos.Run("service run - --no-wait", "ada", $"{{id: picky, cpus: 0.1, mem: 32, {On(D)}, {InImage} cmd: exec sleep 100000}}");
        await Mesos.Run("job run -", "ada", $"{{id: modest, cpus: 0.1, mem: 32, {On(D)}, cmd: 'true'}}");

        Assert.Contains("1 agent has no user namespace", await Mesos.Run("describe picky", "ada"), StringComparison.Ordinal);
        Assert.Null((await Mesos.Json("service status picky", "ada"))["lastTaskFailure"]);
        await Mesos.Run("service stop picky", "ada");
        await _cluster.StopAgent(D);
    }

    [Fact]
    public async Task A_private_image_needs_the_teams_login_or_a_grant_of_the_agents()
    {
        await _cluster.Registry.Push("private", """ "User":"alice","Cmd":["id","-u"] """);
        await Mesos.Run("secret set registry", "ada", $$"""{"auths":{"{{_cluster.PrivateHost}}":{"auth":"{{Login}}"} } }""");
        const string Own = "secrets: {login: {source: registry} },";

        await Run("ada", "own", ", pullConfig: {secret: login}", Own);
        Assert.Equal("1234", await Mesos.Run("logs own", "ada"));
        Assert.Contains("needs the team's own login", (await Run("bob", "stored", "", "")).Errors, StringComparison.Ordinal);
        await Mesos.Refused("agent-logins", "job run -", "bob", "{id: fetches, cmd: 'true', fetch: [{uri: 'hdfs://127.0.0.1:1/file'}]}");

        await Mesos.Run("privilege allow ads --privileges=agent-logins");
        await Run("bob", "lent", "", "");
        Assert.Equal("1234", await Mesos.Run("logs lent", "bob"));
        await Mesos.Run("privilege revoke ads");

        Task<Answer> Run(string user, string name, string login, string fields) => Mesos.Try("job run -", user, $$"""
            {id: {{name}}, cpus: 0.1, mem: 64, {{On(A)}}, {{fields}}
             container: {type: MESOS, docker: {image: '{{_cluster.PrivateHost}}/app:private'{{login}} } } }
            """);
    }

    [Fact]
    public async Task A_team_is_shown_to_its_members_alone_and_a_role_is_adopted_with_its_user()
    {
        await Mesos.Run("login", "eve", await Mesos.Run("user add eve --roles=lab --unix_users=daemon"));
        await Mesos.Run("team add lab --limit='cpus:2;mem:512'");
        await Mesos.Run("user add fay --team=lab");
        await Mesos.Run("publish allow lab --ports=5432");
        await Mesos.Run("quota set lab/test --limit='mem:128'");
        await Mesos.Run("user add gus --roles=lab/test --unix_users=daemon");
        await File.WriteAllTextAsync($"{_cluster.Shared}/input", "fetched\n");

        Assert.Equal("daemon", await Mesos.Run("execute --name=who --command='id -un'", "eve"));
        var fetch = $"{InImage} fetch: [{{uri: '{_cluster.Shared}/input'}}],";
        Assert.Equal("fetched", await _cluster.Job("ada", "fetcher", "cat input", fetch));
        var shown = await Mesos.Run("team show lab", "eve");
        Assert.Matches("(?s)Unix user: daemon.*Members: +eve, fay\nRights: +ports 5432\n.*mem +- +512", shown);
        Assert.Matches("(?s)Role: +lab/test\nMembers: +gus\n.*mem +- +128", shown);
        await Mesos.Refused("its team is 'lab'", "team show lab/test", "eve");
        Assert.Equal(["lab"], (await Mesos.Json("team list", "eve")).AsArray().Select(team => (string?)team!["name"]));
        await Mesos.Refused("does not exist", "team show shop", "eve");
        await Mesos.Refused("first remove or update eve, fay, gus", "team remove lab");
        await Mesos.Refused("the team could read it", "team add guests --unix_user=nobody");
    }
}
