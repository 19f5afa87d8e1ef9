using System.Text.RegularExpressions;
using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Walls.WalledCluster;

namespace MesosOrleans.Tests.EndToEnd.Walls;

/// <summary>No team takes the ports, processes, memory or disk that another relies on.</summary>
[Collection(SharedWalledCluster.Name)]
public sealed class TeamLimitTests
{
    private readonly WalledCluster _cluster;

    public TeamLimitTests(WalledCluster cluster)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "cgroups need root");
        _cluster = cluster;
    }

    private Operator Mesos => _cluster.Mesos;

    [Fact]
    public async Task A_port_is_closed_to_all_but_its_owner_also_after_the_agent_has_restarted()
    {
        var granted = FreePorts.Next();
        await Mesos.Run($"publish allow shop --ports={granted}");
        await _cluster.Idle("ada", "holder");
        await _cluster.Idle("bob", "prober");
        await _cluster.Idle("bob", "listener", InImage + "taskKillGracePeriodSeconds: 0");
        var held = await _cluster.Exec("ada", "holder", "echo $PORT0");
        var ports = $"{held} {granted} 61000 $PORT0 {FreePorts.Next()}";

        await AssertPorts();
        await _cluster.RestartAgent(A);
        await AssertPorts();

        Assert.Equal("closed\nclosed\nopen", await _cluster.Job("bob", "binds", Bind($"{held} {granted} 0")));
        await Task.WhenAll(Stop("ada", "holder"), Stop("bob", "prober"), Stop("bob", "listener"), Mesos.Run("publish revoke shop"));

        async Task AssertPorts()
        {
            var listen = $"for port in {ports}; do httpd -p {A}:$port 2> /dev/null && echo open || echo closed; done; killall httpd";
            Assert.Equal("closed\nclosed\nclosed\nopen\nopen", await _cluster.Exec("bob", "prober", Bind(ports)));
            Assert.Equal("closed\nclosed\nclosed\nopen\nopen", await _cluster.Exec("bob", "listener", listen));
            Assert.Equal("open\nopen\nclosed\nopen\nopen", await _cluster.Exec("ada", "holder", Bind(ports)));
        }

        static string Bind(string ports) => $$"""
            /usr/bin/python3 - {{ports}} << 'END'
            import socket, sys
            def bind(family, kind, port):
                with socket.socket(family, kind) as one:
                    one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                    try:
                        one.bind(("", port))
                    except PermissionError:
                        return "closed"
                    return "open"
            for port in sys.argv[1:]:
                ways = [(family, kind) for family in (socket.AF_INET, socket.AF_INET6) for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM)]
                print(*{bind(family, kind, int(port)) for family, kind in ways})
            END
            """;
    }

    [Theory]
    [InlineData("plain", "")]
    [InlineData("image", InImage)]
    public async Task A_team_that_forks_without_end_uses_up_only_its_own_processes(string name, string fields)
    {
        await _cluster.Idle("ada", "calm");
        var definition = $$"""
            {id: forks, cpus: 0.1, mem: 512, instances: 2, {{On(A)}}, taskKillGracePeriodSeconds: 0, {{fields}}
             cmd: "sh -c 'while true; do sleep 100001 & done' 2> /dev/null; echo full; exec sleep 100000"}
            """;
        await Mesos.Run("service run - --no-wait", "bob", definition);
        await Eventually.Holds(
            "the team is full", async () => (await Mesos.Try("logs forks", "bob")).Printed.Contains("full", StringComparison.Ordinal));

        await using var count = TestShell.Start("pgrep -cfx 'sleep 100001'");
        await count.Exit();
        Assert.InRange(int.Parse(count.Printed, System.Globalization.CultureInfo.InvariantCulture), MaxProcesses / 2, MaxProcesses);
        Assert.Equal(name, await _cluster.Exec("ada", "calm", $"echo {name} | cat"));
        await Task.WhenAll(Stop("bob", "forks"), Stop("ada", "calm"));
    }

    [Fact]
    public async Task The_tasks_of_a_team_burst_together_only_up_to_its_quota()
    {
        const string Burst = "resourceLimits: {mem: unlimited},";
        await _cluster.AddTeam("labs", "kim");
        await Mesos.Run("quota set labs --limit='mem:300'");
        await _cluster.Idle("ada", "calm");

        Assert.Equal("held", await _cluster.Job("kim", "alone", Take(200), Burst));
        await _cluster.Idle("kim", "first", InImage + Burst + "taskKillGracePeriodSeconds: 0");
        await _cluster.Exec("kim", "first", "head -c 60m /dev/zero > /dev/shm/held; head -c 60m /dev/zero > /dev/held");
        var second = await _cluster.TryJob("kim", "second", Take(200), Burst);
        var above = await _cluster.TryJob("kim", "above", Take(400), "resourceLimits: {mem: 1000},");

        Assert.True(second.Errors.Contains("Memory limit exceeded", StringComparison.Ordinal), $"{second}");
        Assert.Contains("Memory limit exceeded (the team's quota is 300MB)", above.Errors, StringComparison.Ordinal);
        var own = await _cluster.TryJob("kim", "own", Take(100));
        Assert.Contains("Memory limit exceeded: Requested: 64MB", own.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("STATISTICS", own.Errors, StringComparison.Ordinal);
        Assert.Equal("here", await _cluster.Exec("ada", "calm", "echo here"));

        await Eventually.Holds("its use is known", async () => (double)(await Mesos.Json("team show labs", "kim"))["usedMem"]! >= 120);
        await Mesos.Refused("would end some", "quota set labs --limit='mem:100'");

        var holds = Quote("head -c 220M /dev/zero > /dev/shm/held; exec sleep 100000");
        var far = await Mesos.Try("job run -", "kim", $"{{id: far, cpus: 0.1, mem: 32, {On(B)}, {Burst} cmd: {holds} }}");
        Assert.Contains("Memory limit exceeded", far.Errors, StringComparison.Ordinal);
        Assert.Equal("held", await _cluster.Exec("kim", "first", "ls /dev/shm"));
        await Task.WhenAll(Stop("kim", "first"), Stop("ada", "calm"));
    }

    [Theory, InlineData("plain", ""), InlineData("imaged", InImage)]
    public async Task The_kernel_ranks_a_teams_bursts_by_the_scale_of_its_quota(string team, string fields)
    {
        await _cluster.AddTeam(team, $"of-{team}");
        await Mesos.Run($"quota set {team} --limit='mem:256'");

        var score = await _cluster.Job($"of-{team}", "score", "cat /proc/self/oom_score_adj", fields + "resourceLimits: {mem: 100},");

        // The job requests a quarter of the quota.
        Assert.Equal("750", score);
    }

    [Theory]
    [InlineData("sandbox", "stdout.csv", "")]
    [InlineData("deleted", "/dev/fd/3", "")]
    [InlineData("tmp", "/tmp/big", "")]
    [InlineData("layer", "/big", InImage)]
    public async Task A_task_that_writes_more_than_its_disk_fails_and_its_logs_do_not_count(string name, string file, string fields)
    {
        var script = "exec 3> gone; rm gone; "
            + $"head -c 8000000 /dev/zero | tr '\\0' x; head -c 6000000 /dev/zero > {file}; exec sleep 100000";

        var answer = await _cluster.TryJob("bob", name, script, fields + "disk: 4,");

        // The agent may measure the file before it is whole. With the log, the usage would be above 7800 KB.
        var isLimited = Regex.IsMatch(answer.Errors, @"Disk usage \([456]\d\d\dKB\) exceeds quota \(4096KB\)");
        Assert.True(isLimited, answer.Errors);
    }

    [Fact]
    public async Task A_pods_empty_volume_and_a_batchs_line_are_held_to_their_disk()
    {
        const string Write = "head -c 20000000 /dev/zero > v/big; exec sleep 100000";
        await Mesos.Run("service run - --no-wait", "bob", $$"""
            {id: spills, volumes: [{name: v}], containers: [{name: main, resources: {cpus: 0.1, mem: 64, disk: 4},
             image: {kind: DOCKER, id: '{{Image}}'}, volumeMounts: [{name: v, mountPath: v}], exec: {command: {shell: '{{Write}}'} } }]}
            """);

        var batch = await Mesos.Try("batch - --disk=4 --cpus=0.1 --out=spilled", "bob", $"mkdir v; {Write}");

        var summary = await File.ReadAllTextAsync($"{Mesos.Folder}/spilled/summary.tsv");
        Assert.Contains("exceeds quota (4096KB)", batch.Errors + summary, StringComparison.Ordinal);
        await Eventually.Holds("the pod has failed", async () =>
            (await Mesos.Run("service status spills --json", "bob")).Contains("exceeds quota (14336KB)", StringComparison.Ordinal));
        await Stop("bob", "spills");
    }

    [Fact]
    public async Task A_pod_keeps_the_disk_of_its_init_container()
    {
        const string Common = "volumeMounts: [{name: v, mountPath: v}]";
        await Mesos.Run("service run - --no-wait", "bob", $$"""
            {id: fetched, volumes: [{name: v}],
             containers: [{name: get, lifecycle: {role: init}, resources: {cpus: 0.1, mem: 64, disk: 30}, {{Common}},
                           exec: {command: {shell: head -c 25M /dev/zero > v/model} } },
                          {name: main, resources: {cpus: 0.1, mem: 64, disk: 4}, {{Common}},
                           exec: {command: {shell: 'head -c 25M /dev/zero > v/more; exec sleep 100000'} } }]}
            """);

        // The executor has 10 MB of its own.
        await Eventually.Holds("the pod has failed", async () =>
            (await Mesos.Run("service status fetched --json", "bob")).Contains("exceeds quota (45056KB)", StringComparison.Ordinal));
        await Stop("bob", "fetched");
    }

    [Fact]
    public async Task A_full_disk_costs_the_team_that_has_filled_it()
    {
        const string C = "127.0.0.4";
        using var disk = new SmallDisk($"{Mesos.Folder}/{C}", megabytes: 200, inodes: 5000);
        await _cluster.AddAgent(C, "--disk_watch_interval=100ms");
        await Mesos.Run("job run -", "ada", $"{{id: result, cpus: 0.1, mem: 32, {On(C)}, cmd: echo precious}}");
        await Mesos.Run("service run -", "ada", $"{{id: neighbour, cpus: 0.1, mem: 256, {On(C)}, cmd: exec sleep 100000}}");
        var tasks = await Mesos.Tasks("neighbour", "ada");

        const string Fill = "exec 3> scratch; rm scratch; cat /dev/zero >&3; exec sleep 100000";
        var filler = await Mesos.Try("job run -", "bob", $"{{id: filler, cpus: 0.1, mem: 512, {On(C)}, cmd: '{Fill}'}}");

        Assert.Contains("above its disk and volumes, and the agent's disk is", filler.Errors, StringComparison.Ordinal);
        await Eventually.Holds("the disk has room", () => Task.FromResult(new DriveInfo($"{Mesos.Folder}/{C}").TotalFreeSpace > 100 << 20));
        Assert.Equal("precious", await Mesos.Run("logs result", "ada"));
        Assert.Equal("1000000", await _cluster.Exec("ada", "neighbour", "head -c 1000000 /dev/zero > new; wc -c < new"));
        Assert.Equal(tasks, await Mesos.Tasks("neighbour", "ada"));

        await Mesos.Run("job run -", "bob", $"{{id: left, cpus: 0.1, mem: 512, {On(C)}, cmd: echo why; head -c 110M /dev/zero > big}}");
        await _cluster.RestartAgent(C);
        await _cluster.Exec("ada", "neighbour", $"head -c {MegabytesToFill()}M /dev/zero > new");
        await Eventually.Holds("the next agent deletes the result of bob", () => Task.FromResult(MegabytesToFill() > 90));
        Assert.Equal("why", await Mesos.Run("logs left", "bob"));
        Assert.Equal(tasks, await Mesos.Tasks("neighbour", "ada"));
        await _cluster.Exec("ada", "neighbour", "rm new");

        var ballast = $"{Mesos.Folder}/{C}/ballast";
        await File.WriteAllBytesAsync(ballast, new byte[(MegabytesToFill() - 20) << 20]);
        await Mesos.Run("job run -", "bob", $"{{id: crumbs, array: 1-22, mem: 32, {On(C)}, cmd: head -c 1000000 /dev/zero > crumb}}");
        await Eventually.Holds("small sandboxes of bob go", () => Task.FromResult(MegabytesToFill() >= 7));
        Assert.Equal("precious", await Mesos.Run("logs result", "ada"));
        File.Delete(ballast);

        await Mesos.Run("service run - --no-wait", "bob", $$"""
            {id: hoard, cpus: 0.1, mem: 512, {{On(C)}},
             cmd: 'while true; do cat /dev/zero >> data/big; sleep 0.1; done',
             container: {type: MESOS, volumes: [{containerPath: data, mode: RW, persistent: {size: 5} }]} }
            """);
        await Eventually.Holds("the full volume keeps its task from starting", async () =>
        {
            var status = await Mesos.Run("service status hoard --json", "bob");
            return status.Contains("which is above its size", StringComparison.Ordinal);
        });
        Assert.Equal("precious", await Mesos.Run("logs result", "ada"));
        Assert.Equal("1000000", await _cluster.Exec("ada", "neighbour", "head -c 1000000 /dev/zero > new; wc -c < new"));
        await Mesos.Run("service stop hoard --destroy_volumes", "bob");
        await Stop("ada", "neighbour");
        await _cluster.StopAgent(C);

        // This leaves a little less than the headroom.
        long MegabytesToFill() => (new DriveInfo($"{Mesos.Folder}/{C}").AvailableFreeSpace >> 20) - 12;
    }

    [Fact]
    public async Task No_call_of_fallocate_takes_the_room_of_other_teams()
    {
        const string Host = "127.0.0.10";
        using var disk = SmallDisk.Ext4($"{Mesos.Folder}/{Host}", megabytes: 1000);
        await _cluster.AddAgent(Host);
        const string Syncs = "while dd if=/dev/zero of=new bs=64k count=1 conv=fsync status=none; do rm new; done";
        await Mesos.Run("service run -", "ada", $"{{id: steady, cpus: 0.1, mem: 64, {On(Host)}, cmd: '{Syncs}'}}");
        var tasks = await Mesos.Tasks("steady", "ada");

        // ext4 would keep the blocks of the call that fails.
        const string Asks = "fallocate -l 2M /dev/shm/memory; fallocate -l 8M /tmp/small; fallocate -l 2G /tmp/all; "
            + "du -m /dev/shm/memory /tmp/small /tmp/all | cut -f1 | xargs; rm /tmp/small";
        foreach (var (name, fields) in new[] { ("asks", ""), ("asks-in-image", InImage) })
        {
            await Mesos.Run("job run -", "bob", $"{{id: {name}, cpus: 0.1, mem: 64, {On(Host)}, {fields} cmd: '{Asks}'}}");
            Assert.Equal("2 8 0", await Mesos.Run($"logs {name}", "bob"));
            Assert.Contains("No space left", await Mesos.Run($"logs {name} --stderr", "bob"), StringComparison.Ordinal);
        }

        const string Loops = "for n in 1 2 3 4; do (i=0; while true; do i=$((i+1)); fallocate -l 5M f$n.$i; done) & done; wait";
        var filler = await Mesos.Try("job run -", "bob", $"{{id: loops, cpus: 1, mem: 64, {On(Host)}, cmd: '{Loops}'}}");

        Assert.Contains("above its disk and volumes", filler.Errors, StringComparison.Ordinal);
        Assert.Equal(tasks, await Mesos.Tasks("steady", "ada"));
        await Stop("ada", "steady");
        await _cluster.StopAgent(Host);
    }

    [Theory, InlineData("127.0.0.6", ""), InlineData("127.0.0.7", InImage), Trait("Category", "Long")]
    public async Task A_fast_writer_is_paused_before_another_teams_write_fails(string host, string fields)
    {
        var folder = $"{Mesos.Folder}/{host}";
        using var disk = SmallDisk.Ext4(folder, megabytes: 2000);
        await _cluster.AddAgent(host, "--gc_disk_headroom=0.3");
        const string Syncs = "while dd if=/dev/zero of=new bs=64k count=1 conv=fsync status=none; do rm new; done";
        await Mesos.Run("service run -", "ada", $"{{id: syncs, cpus: 0.1, mem: 64, {On(host)}, cmd: '{Syncs}'}}");
        var tasks = await Mesos.Tasks("syncs", "ada");

        // The many files make the agent slow to measure.
        const string Fill = "seq 50000 | xargs touch; dd if=/dev/zero of=big bs=1M; exec sleep 100000";
        var filler = await Mesos.Try("job run -", "bob", $"{{id: fills, cpus: 1, mem: 2048, {On(host)}, {fields} cmd: '{Fill}'}}");

        Assert.Contains("above its disk and volumes", filler.Errors, StringComparison.Ordinal);
        Assert.Contains("writes fast, and pauses", _cluster.LogOf(host), StringComparison.Ordinal);
        Assert.DoesNotContain("No space left", await Mesos.Run("logs fills --stderr", "bob"), StringComparison.Ordinal);
        Assert.Equal(tasks, await Mesos.Tasks("syncs", "ada"));
        await Mesos.Run("job run -", "bob", $"{{id: fills, cpus: 0.1, mem: 32, {On(host)}, cmd: echo resumed}}");
        await Stop("ada", "syncs");
        await _cluster.StopAgent(host);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_team_that_takes_the_rest_beside_anothers_full_volume_is_stopped_too()
    {
        const string Host = "127.0.0.8";
        using var disk = SmallDisk.Ext4($"{Mesos.Folder}/{Host}", megabytes: 2000);
        await Task.WhenAll(_cluster.AddAgent(Host, "--gc_disk_headroom=0.3"), _cluster.AddTeam("idle", "ida"));
        const string Syncs = "while dd if=/dev/zero of=new bs=64k count=1 conv=fsync status=none; do rm new; done";
        await Mesos.Run("service run -", "ada", $"{{id: syncs, cpus: 0.1, mem: 64, {On(Host)}, cmd: '{Syncs}'}}");
        var tasks = await Mesos.Tasks("syncs", "ada");
        await Mesos.Run("service run -", "ida", $$"""
            {id: hoard, cpus: 0.1, mem: 64, {{On(Host)}}, cmd: 'fallocate -l 1100M data/big; exec sleep 100000',
             container: {type: MESOS, volumes: [{containerPath: data, mode: RW, persistent: {size: 5} }]} }
            """);

        const string Fill = "for i in $(seq 100); do fallocate -l 10M f$i; sleep 0.05; done; exec sleep 100000";
        var filler = await Mesos.Try("job run -", "bob", $"{{id: rest, cpus: 0.1, mem: 64, {On(Host)}, cmd: '{Fill}'}}");

        Assert.Contains("above its disk and volumes", filler.Errors, StringComparison.Ordinal);
        Assert.Equal(tasks, await Mesos.Tasks("syncs", "ada"));
        await Task.WhenAll(Stop("ada", "syncs"), Mesos.Run("service stop hoard --destroy_volumes", "ida"));
        await _cluster.StopAgent(Host);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_new_agent_blames_nobody_before_it_knows_the_running_tasks()
    {
        const string Host = "127.0.0.9";
        var folder = $"{Mesos.Folder}/{Host}";
        using var disk = SmallDisk.Ext4(folder, megabytes: 1000);
        await _cluster.AddAgent(Host, "--gc_disk_headroom=0.2 --disk_watch_interval=10ms");
        await Mesos.Run("job run -", "ada", $"{{id: kept, cpus: 0.1, mem: 64, {On(Host)}, cmd: fallocate -l 110M result}}");
        var megabytes = (new DriveInfo(folder).AvailableFreeSpace >> 20) - 150;
        const string Holds = "until [ -e go ]; do sleep 0.1; done; fallocate -l $(cat go)M big; exec sleep 100000";
        await Mesos.Run("service run -", "bob", $"{{id: holds, cpus: 0.1, mem: 64, {On(Host)}, cmd: '{Holds}'}}");
        await _cluster.Exec("bob", "holds", $"echo {megabytes} > next; mv next go");
        await _cluster.Exec("bob", "holds", "test -s big");

        await _cluster.RestartAgent(Host);
        await _cluster.Exec("bob", "holds", "test -s big");

        Assert.Contains("result", await Mesos.Run("ls kept", "ada"), StringComparison.Ordinal);
        await Stop("bob", "holds");
        await _cluster.StopAgent(Host);
    }

    private static string Take(int megabytes) => $"/usr/bin/python3 -c 'held = b\"x\" * ({megabytes} << 20); print(\"held\")'";

    private Task<string> Stop(string user, string service) => Mesos.Run($"service stop {service}", user);
}
