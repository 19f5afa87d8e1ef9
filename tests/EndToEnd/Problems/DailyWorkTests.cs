using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Problems;

public sealed class DailyWorkTests : IAsyncLifetime
{
    private const string Web = "service run --name=shop/web --instances=2 --cpus=0.1 --mem=64M --command='echo $A$B; exec sleep 999'";

    private readonly Operator _mesos = new();
    private readonly int _port = FreePorts.Next();
    private TestProgram _silo = null!, _agent = null!;

    private string SiloLine => $"silo --work_dir=silo --port={_port} --credentials=logins";

    public async ValueTask InitializeAsync()
    {
        File.SetUnixFileMode(_mesos.Write("logins", "ada secret"), UnixFileMode.UserRead);
        _silo = await _mesos.Start(SiloLine);
        _agent = await _mesos.Start($"agent --master=127.0.0.1:{_port} --port=0 --hostname=127.0.0.1 --work_dir=agent");
        await _mesos.Run($"config master 127.0.0.1:{_port}");
        await _mesos.Run("config credential logins");
    }

    public ValueTask DisposeAsync() => _mesos.DisposeAsync();

    [Fact]
    public async Task Logs_follow_a_service_through_an_update_and_a_restart_of_the_silo_that_the_agent_logs_briefly()
    {
        await _mesos.Run($"{Web} --env A=o --env B=ne --timeout=2m30s");
        Assert.Equal("shop/web#0 | one\nshop/web#1 | one", await _mesos.Run("logs shop/web"));
        Assert.Equal("one", await _mesos.Run("logs web#1"));
        Assert.Single((await _mesos.Json("ps web#1")).AsArray());
        await using var logs = _mesos.Begin("logs -f web", "admin");
        await logs.Says("#1 | one");

        var (old, logged) = ((await _mesos.Tasks("shop/web"))[0], _agent.Errors.Length);
        await _silo.Kill9();
        await _mesos.Start(SiloLine);
        await _mesos.Run($"{Web} --env A=two");
        await logs.Says("shop/web#1 | two");
        Assert.True(_agent.Errors[logged..].Split('\n').Count(line => line is ['W' or 'E', ..]) <= 4, _agent.Errors);
        Assert.Matches(
            "(?s)placed +on 127.0.0.1.*started.*kill +by the scheduler, for an update by ada.*killed", await _mesos.Run($"describe {old}"));

        await _mesos.Run("job run --name=shop/report --command='echo run $MESOS_JOB_RUN_ID'");
        await _mesos.Run("job start shop/report");
        Assert.Equal(("run 2", "run 1"), (await _mesos.Run("logs shop/report"), await _mesos.Run("logs shop/report#1")));
        await _mesos.Run("service stop --group shop");
        Assert.Equal(0, await logs.Exit());
        Assert.Empty((await _mesos.Json("job list")).AsArray());
    }

    [Fact]
    public async Task A_check_that_fails_in_its_grace_period_shows_in_the_run_and_the_SDK_and_a_drain_asks_first()
    {
        _mesos.Write("db.yaml", """
            id: db
            cmd: printf '\033[2Jno tables\n' >&2; exec sleep 999
            container: {type: MESOS, volumes: [{containerPath: data, persistent: {size: 1}}]}
            healthChecks: [{protocol: COMMAND, command: {value: 'echo not yet; test -e ready'}, delaySeconds: 0, intervalSeconds: 1}]
            """);
        await using var run = _mesos.Begin("service run db.yaml", "admin");
        await run.Says("exited with status 1: not yet");
        await run.Says(@"stderr: \x1b[2Jno tables");

        var task = (await _mesos.Json("describe db#0"))["task"]!;
        File.WriteAllText(
            Directory.GetFiles($"{_mesos.Folder}/agent/slaves", "stderr", SearchOption.AllDirectories)[0][..^6] + "ready", "");
        Assert.Equal(0, await run.Exit());
        await using var connection = await MasterConnection.Connect($"127.0.0.1:{_port}");
        var events = await connection.Client.Task(new FrameworkId((string)task["framework_id"]!), new((string)task["id"]!)).Timeline();
        Assert.Equal(["placed", "started", "check failednot yet", "check passed"], events.Select(one => one.Kind + one.Output));

        await using var terminal = TestShell.Start(
            "cd /; echo n | XDG_CONFIG_HOME=$1/admin script -qec \"dotnet $2 drain 127.0.0.1\" /dev/null", _mesos.Folder,
            TestProgram.PathOf("Cli"));
        Assert.Equal(1, await terminal.Exit());
        Assert.Matches("(?s)goes down +db.*Drain anyway.*nothing was drained", terminal.Printed);
        await _mesos.Run("status");
        Assert.Matches("1 of 1 were tried", (await _mesos.Try("doctor")).Printed);
    }

    [Fact]
    public async Task A_failing_file_is_explained_from_standard_output_and_rolled_back_as_a_whole()
    {
        const string Shop = """
            {"id": "shop", "apps": [{"id": "web", "cmd": "exec sleep 999", "cpus": 0.1},
                {"id": "worker", "cmd": "exec sleep 999", "cpus": 0.1, "dependencies": ["databse"]}]}
            """;
        var first = await _mesos.Try("deploy -", input: Shop);
        Assert.Contains("warning: /shop/worker depends on /shop/databse", first.Errors, StringComparison.Ordinal);

        await _mesos.Run("deploy --no-wait -", input: Shop.Replace("exec sleep 999", "echo no queue; exit 1", StringComparison.Ordinal));
        await Eventually.Holds("status shows the last words", async () =>
            (await _mesos.Try("status")).Printed.Contains("stdout: no queue", StringComparison.Ordinal));
        await _mesos.Run("service rollback shop/web");

        Assert.Equal("exec sleep 999", (string?)(await _mesos.Json("service status shop/worker"))["cmd"]);
    }

    [Fact]
    public async Task A_changed_secret_rolls_a_pod_and_a_rollback_says_that_it_stays()
    {
        const string Pod = """
            {"id": "api", "secrets": {"p": {"source": "password"}}, "containers": [{"name": "main", "resources": {"cpus": 0.1, "mem": 32},
                "exec": {"command": {"shell": "echo $P; exec sleep 999"}}, "environment": {"P": {"secret": "p"}}}]}
            """;
        await _mesos.Run("secret set password", input: "first");
        await _mesos.Run("deploy -", input: Pod);
        await _mesos.Run("secret set password --restart", input: "second");
        await Eventually.Holds("the pod has the new value", async () =>
            (await _mesos.Try("logs api")).Printed.EndsWith("second", StringComparison.Ordinal));

        await _mesos.Run("deploy -", input: Pod.Replace("999", "998", StringComparison.Ordinal));
        var set = await _mesos.Try($"secret set password {_mesos.Write("typed", "third\n")}");
        var rollback = await _mesos.Try("rollback api");

        Assert.Contains("warning: the value is one line with a line end", set.Errors, StringComparison.Ordinal);
        Assert.Contains("warning: the secret password has changed", rollback.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_error_names_its_cause()
    {
        var ports = FreePorts.Next(4);
        await _mesos.Run($"init --ip=127.0.0.1 --port={ports[0]} --silo_port={ports[1]} --gateway_port={ports[2]} --work_dir=tls", "other");
        await _mesos.Start("silo --work_dir=tls");

        await _mesos.Refused("Connection refused", $"status --master=127.0.0.1:{ports[3]}");
        await _mesos.Refused("if it uses TLS, give --tls_ca", $"status --master=127.0.0.1:{ports[0]}");
        await _mesos.Refused("speaks plain HTTP", "status --tls_ca=tls/security/ca.crt");
        await _mesos.Refused(
            "refused authentication of principal ada", $"status --master=127.0.0.1:{ports[0]} --tls_ca=tls/security/ca.crt");
        var doctor = await _mesos.Try($"doctor --master=127.0.0.1:{ports[0]} --tls_ca=tls/security/ca.crt");
        Assert.Contains("refused authentication", doctor.Printed, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_framework_that_keeps_its_offer_is_a_problem()
    {
        await using var framework = await TestFramework.Subscribe($"127.0.0.1:{_port}");

        await Eventually.Holds("status names it", async () =>
            (await _mesos.Try("status")).Printed.Contains("holds the free resources of 1 of 1 agents", StringComparison.Ordinal));
    }
}
