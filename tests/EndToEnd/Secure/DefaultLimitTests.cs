using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

/// <summary>What tasks may use on agents that have joined a cluster from <c>mesos init</c> without any flag about isolation.</summary>
public sealed class DefaultLimitTests : IAsyncDisposable
{
    private const string Greedy =
        "execute --name=greedy --resources='cpus:0.1;mem:32' --command='head -c 200000000 /dev/zero | tail | wc -c'";

    private const string Kept = """
        id: kept
        cmd: exec sleep 1000
        cpus: 2
        mem: 64
        healthChecks: [{protocol: COMMAND, command: {value: echo >> checks}, intervalSeconds: 1, delaySeconds: 0}]
        """;

    private readonly Operator _mesos = new();
    private string _token = "";

    public DefaultLimitTests() => Assert.SkipUnless(Environment.IsPrivilegedProcess, "Cgroups need root.");

    public ValueTask DisposeAsync() => _mesos.DisposeAsync();

    [Fact]
    public async Task Two_agents_on_one_machine_enforce_limits_and_leave_each_others_tasks_alone()
    {
        await Init();
        await _mesos.Start("silo --work_dir=silo");
        await _mesos.Start(Agent("first"));
        await _mesos.Run("service run -", input: Kept);
        var task = Assert.Single(await _mesos.Tasks("kept"));

        await _mesos.Start($"{Agent("second")} --isolation=filesystem/shared");

        const string Weight = "sh -c 'cd /sys/fs/cgroup; own=$(grep -o /mesos_agent.* /proc/self/cgroup | head -1); "
            + "cat cpu$own/cpu.shares .$own/cpu.weight 2> /dev/null; true'";
        Assert.Matches("^(2048|200)$", await _mesos.Run($"exec {task} -- {Weight}"));
        await AssertGreedyTaskIsKilled();
        Assert.Equal("ran", await _mesos.Run("execute --name=modest --resources=disk:1 --command='echo ran'"));
        Assert.Matches("task limits +the agents enforce mem and weigh cpus", await Doctor());
        Assert.DoesNotMatch("task limits", await Doctor("--work_dir=silo") + await Doctor("--work_dir=first"));
    }

    [Fact]
    public async Task An_older_cluster_has_no_limits_until_it_follows_the_doctor_and_its_tasks_go_on()
    {
        await Init();
        var settings = $"{_mesos.Folder}/silo/security/settings.json";
        var lines = await File.ReadAllLinesAsync(settings);
        await File.WriteAllLinesAsync(settings, lines.Where(line => !line.Contains("enforce_limits", StringComparison.Ordinal)));
        var silo = await _mesos.Start("silo --work_dir=silo");
        var agent = await _mesos.Start(Agent("agent"));
        await _mesos.Run("service run -", input: Kept);
        var task = Assert.Single(await _mesos.Tasks("kept"));
        Assert.Equal("200000000", await _mesos.Run(Greedy));
        Assert.Matches("can use more than their mem.*\n.*--agents_enforce_limits", await Doctor());
        Assert.Matches("does not make agents enforce mem.*\n.*--agents_enforce_limits", await Doctor("--work_dir=silo"));

        await silo.Kill9();
        await _mesos.Start("silo --work_dir=silo --agents_enforce_limits");
        await Eventually.Holds("the agent has heard of it", () => File.Exists($"{_mesos.Folder}/agent/security/enforce_limits"));
        await agent.Kill9();
        await _mesos.Start(Agent("agent"));

        await AssertGreedyTaskIsKilled();
        await _mesos.Run($"exec {task} -- sh -c 'rm checks; until test -e checks; do sleep 0.1; done'");
        Assert.Equal([task], await _mesos.Tasks("kept"));
    }

    [Fact]
    public async Task An_agent_that_cannot_use_cgroups_says_so_and_runs_tasks()
    {
        const string ReadOnly = """
            for point in $(findmnt --noheadings --list --output TARGET --types cgroup,cgroup2); do mount -o remount,bind,ro "$point"; done
            exec "$@"
            """;
        await Init();
        await _mesos.Start("silo --work_dir=silo");
        var free = await _mesos.Start(Agent("confined"));
        await AssertGreedyTaskIsKilled();

        // This leaves the root cgroup, so that making it does not show that the hierarchy is read-only.
        await free.Kill9();
        var confined = await _mesos.StartThrough(["unshare", "--mount", "sh", "-c", ReadOnly, "sh"], Agent("confined"));
        Assert.Matches("can use more than their mem, because .*(?i:read-only file system)", confined.Errors);
        Assert.Equal("200000000", await _mesos.Run(Greedy));
        Assert.Matches("can use more than their mem.*\n.*needs root and writable cgroups", await Doctor());

        var plain = await _mesos.StartThrough(["unshare", "--map-user=65534", "--map-group=65534"], Agent("plain"));
        Assert.Contains("more than their cpus, because the agent does not run as root", plain.Errors, StringComparison.Ordinal);
    }

    private string Agent(string folder) => $"agent --join={_token} --work_dir={folder} --port=0";

    private async Task<string> Doctor(string flags = "") => (await _mesos.Try($"doctor --port=0 --agent_port=0 {flags}")).Printed;

    private async Task Init()
    {
        var ports = FreePorts.Next(3);
        var printed = await _mesos.Run(
            $"init --ip=127.0.0.1 --port={ports[0]} --silo_port={ports[1]} --gateway_port={ports[2]} --work_dir=silo");
        _token = printed.Split('=')[^1];
    }

    private async Task AssertGreedyTaskIsKilled() =>
        Assert.Contains("Memory limit exceeded", (await _mesos.Try(Greedy)).Errors, StringComparison.Ordinal);
}
