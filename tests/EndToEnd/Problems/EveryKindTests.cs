using System.Text.RegularExpressions;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Problems;

/// <summary>A team's member does the daily work.</summary>
public sealed class EveryKindTests : IClassFixture<TeamShop>
{
    private const string Work = """
        id: all
        apps:
          - {id: app, cpus: 0.1, mem: 32, cmd: "echo app-v1; exec sleep 999"}
        pods:
          - id: pod
            containers: [{name: main, resources: {cpus: 0.1, mem: 32}, exec: {command: {shell: "echo pod-v1; exec sleep 999"}}}]
        jobs:
          - {id: job, cpus: 0.1, mem: 32, cmd: "echo job-out; exec sleep 999"}
        """;

    /// <summary>What each command says for an app, a pod, a job and a group. A leading ! means that it must fail.</summary>
    private static readonly (string Line, string App, string Pod, string Job, string Group)[] Table =
    [
        ("describe NAME", "1 of 1 healthy", "container: +main", "on request", "(?s)all/app.*all/pod.*all/job"),
        ("describe NAME --json", "\"kind\":\"service\"", "\"kind\":\"service\"", "\"kind\":\"job\"", "\"kind\":\"group\""),
        ("logs --tail=1 --since=1h NAME", "^app-v2", "pod-v2", "^job-out", "(?s)app#0 \\| app-v2.*job#1 \\| job-out.*main \\| pod-v2"),
        ("ps NAME", "all.app", "all.pod|main", "all.job", "(?s)all.app.*all.job|all.job.*all.app"),
        ("ls NAME", "stdout", "stdout", "stdout", "!may be one of"),
        ("cat NAME", "app-v2", "pod-v2", "job-out", "!may be one of"),
        ("exec NAME -- echo inside", "inside", "inside", "inside", "!may be one of"),
        ("cp NAME:/etc/passwd .", "^$", "^$", "^$", "!may be one of"),
        ("service status NAME", "all/app", "all/pod", "!is a job", "(?s)all/app.*all/job"),
        ("service versions NAME", "app-v1", "pod of main", "!is a job", "!is a group; name one"),
        ("service scale NAME 1", "running", "running", "!is a job", "!is a group; name one"),
        ("service promote NAME", "!no deployment under way", "!no deployment under way", "!is a job", "!is a group; name one"),
        ("service restart NAME", "running", "running", "!is a job", "(?s)all_app.*all_pod"),
        ("job status NAME", "!is a service", "!is a service", "running", "!is a group; name one"),
        ("job history NAME", "!is a service", "!is a service", "running", "!is a group; name one"),
    ];

    private readonly TeamShop _shop;

    public EveryKindTests(TeamShop shop)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        _shop = shop;
    }

    private Operator Mesos => _shop.Mesos;

    [Fact]
    public async Task Each_command_takes_an_app_a_pod_a_job_and_a_group()
    {
        await _shop.Ada("deploy -", Work);
        await _shop.Ada("deploy -", Work.Replace("-v1", "-v2", StringComparison.Ordinal));
        await _shop.Ada("job start --no-wait all/job");
        await _shop.Says("logs all/job", "job-out");

        // A script that rolls back each service of a file must end with all of them rolled back.
        await _shop.Ada("rollback all/app");
        Assert.Contains("has gone back already", (await Mesos.Try("rollback all/pod", "ada")).Errors, StringComparison.Ordinal);
        Assert.Matches("(?s)app-v1.*pod-v1", await _shop.Ada("logs all"));
        var rollback = (string)(await Mesos.Json("deployments", "ada"))[0]!["id"]!;
        Assert.Matches("(?s)by ada.*update +/all/app.*update +/all/pod", await _shop.Ada($"deployments show {rollback[..8]}"));
        await Mesos.Refused("there is no deployment", $"deployments undo {rollback}", "bob");
        await _shop.Ada($"deployments undo {rollback[..8]}");
        await Mesos.Refused("has changed since", $"deployments undo {rollback}", "ada");

        List<string> faults = [];
        foreach (var (line, app, pod, job, group) in Table)
        {
            foreach (var (name, expected) in new[] { ("all/app", app), ("all/pod", pod), ("all/job", job), ("all", group) })
            {
                var command = line.Replace("NAME", name, StringComparison.Ordinal);
                var answer = await Mesos.Try(command, "ada");
                var isRight = expected[0] == '!'
                    ? answer.Code == 1 && Regex.IsMatch(answer.Errors, expected[1..])
                    : answer.Code == 0 && Regex.IsMatch(answer.Printed, expected);
                if (!isRight) faults.Add($"mesos {command} should say {expected}: {answer}");
            }
        }

        Assert.True(faults is [], string.Join('\n', faults));

        // The restarts since then have changed no setting, and an undoing is no update.
        await Mesos.Refused("has gone back already", "rollback all", "ada");
        await _shop.Ada("deploy -", Work.Replace("-v1", "-v3", StringComparison.Ordinal));
        await _shop.Ada("scale all/app 2");
        await _shop.Ada("rollback all");
        Assert.Matches("(?s)app#1 \\| app-v2.*pod-v2", await _shop.Ada("logs all"));
        await Mesos.Refused("add --group", "service stop all", "ada");
        await _shop.Ada("service stop --group all");
    }

    [Fact]
    public async Task A_server_on_loopback_is_a_problem_once_a_client_fails_and_port_forward_reaches_it()
    {
        var web = $$"""
            id: loop
            cpus: 0.1
            cmd: echo inside > index.html; exec python3 -m http.server --bind 127.0.0.1 $PORT0
            publish: [{port: {{_shop.Port}}, protocol: http}]
            healthChecks: [{protocol: MESOS_HTTP, delaySeconds: 0, intervalSeconds: 1}]
            """;
        using var http = new HttpClient(new HttpClientHandler { UseProxy = false }) { DefaultRequestHeaders = { ConnectionClose = true } };
        await _shop.Ada("deploy -", web);
        await Eventually.Holds("a client gets 502", async () =>
            (int)(await http.GetAsync(new Uri($"http://{TeamShop.AgentIp}:{_shop.Port}/"))).StatusCode == 502);
        await _shop.Says("status", "the clients of loop fail\n.*listens only on loopback");
        Assert.DoesNotContain("loop", (await Mesos.Try("status", "bob")).Printed, StringComparison.Ordinal);

        await using var forward = Mesos.Begin("port-forward loop 0", "ada");
        var local = new Uri($"http://{(await forward.Says("leads to")).Split(' ')[0]}/");
        Assert.Equal("inside\n", await http.GetStringAsync(local));
        await Mesos.Refused("port 22 is not its own", "port-forward loop 0:22", "ada");
        await Mesos.Refused("there is no task", "port-forward loop 0", "bob");

        await _shop.Ada("deploy -", web.Replace("127.0.0.1", "0.0.0.0", StringComparison.Ordinal).Replace("inside", "next"));
        Assert.Equal("next\n", await http.GetStringAsync(local));
        await _shop.Says("describe loop", "(?s)^(?!.*Problem:)");

        await _shop.Ada("deploy -", web.Replace("127.0.0.1", "0.0.0.0", StringComparison.Ordinal).Replace("http}", "http, path: /api}"));
        await Eventually.Holds("status names the prefix", async () =>
        {
            using var answer = await http.GetAsync(new Uri($"http://{TeamShop.AgentIp}:{_shop.Port}/api/"));
            return (await Mesos.Try("status", "ada")).Printed.Contains("stripPath", StringComparison.Ordinal);
        });
        await _shop.Ada("service stop loop");
    }

    [Fact]
    public async Task Status_names_a_daemon_a_used_service_without_copies_and_a_secret_that_fails_a_restart()
    {
        const string File = """
            id: odd
            apps:
              - {id: db, cpus: 0.1, cmd: exec sleep 999, instances: 0}
              - id: web
                cpus: 0.1
                uses: [odd/db]
                cmd: '[ $P = good ] || { echo wrong password >&2; exit 1; }; exec sleep 999'
                secrets: {p: {source: password}}
                env: {P: {secret: p}}
            """;
        await _shop.Ada("secret set password", "good");
        await _shop.Ada("deploy -", File);
        await _shop.Ada("deploy --no-wait --name=odd/daemon --cpus=0.1 --command='sleep 999 &'");
        await _shop.Ada("deploy --no-wait --name=odd/quiet --cpus=0.1 --command='echo no such table > app.log; exit 1'");
        await _shop.Ada("deploy --no-wait -", Checked("typo", "exec sleep 999", "protocol: COMMAND, command: {value: pg_isredy}"));
        await _shop.Ada("deploy --no-wait -", Checked("plain", "exec python3 -m http.server $PORT0", "protocol: MESOS_HTTPS"));
        await _shop.Ada("deploy --no-wait -", Pod("init", "exec sleep 999"));
        await _shop.Ada("deploy --no-wait -", Pod("sidecar", "echo no mount >&2; exit 2"));
        await _shop.Says("status", "odd/init is starting\n.*init container 'first' has not ended");
        await _shop.Says("status", "odd/sidecar .*\n.*\n +stderr: no mount");
        await _shop.Says("status", "log: +no such table\n +next: +mesos tail \\w+ app.log");
        await _shop.Says("status", "odd/typo is down\n.*pg_isredy");
        await _shop.Says("status", "odd/plain is down\n.*TLS handshake");
        await _shop.Says("status", "odd/daemon.*\n.*make it stay in the foreground");
        await _shop.Says("status", "odd/web cannot reach odd/db\n.*\n +next: +mesos service scale odd/db 1");
        Assert.Contains("add --role='shop'", (await Mesos.Try("secret set password", input: "other")).Errors, StringComparison.Ordinal);

        await _shop.Ada("secret set password --restart --no-wait", "bad");
        await _shop.Says("status", "wrong password");
        await _shop.Ada("rollback odd/web");
        var status = await _shop.Says("describe odd/web", "may not survive a restart");
        var next = Regex.Match(status, "mesos (logs .*)").Groups[1].Value;
        Assert.Contains("wrong password", await _shop.Ada(next), StringComparison.Ordinal);
        await _shop.Ada("secret set password --restart", "good");
        Assert.DoesNotContain("restart", (await _shop.Ada("describe odd/web")).Split("Problem:", 2)[1], StringComparison.Ordinal);
        await _shop.Ada("service stop --group odd");

        static string Pod(string role, string command) => $$"""
            id: odd/{{role}}
            containers:
              - {name: first, lifecycle: {role: {{role}} }, resources: {cpus: 0.1, mem: 32}, exec: {command: {shell: '{{command}}'} } }
              - {name: main, resources: {cpus: 0.1, mem: 32}, exec: {command: {shell: exec sleep 999} } }
            """;

        static string Checked(string name, string command, string check) =>
            $"{{id: odd/{name}, cpus: 0.1, cmd: '{command}', healthChecks: [{{{check}, delaySeconds: 0, intervalSeconds: 1}}]}}";
    }

    [Fact]
    public async Task A_corrected_file_replaces_its_failing_deployment_at_a_terminal_and_in_order()
    {
        var order = Mesos.Write("shared/order", "");
        var file = $$"""
            id: fix
            apps:
              - {id: web, cpus: 0.1, cmd: "echo web >> {{order}}; exec sleep 999", dependencies: [db]}
              - {id: db, cpus: 0.1, cmd: "exit 1"}
            """;
        System.IO.File.SetUnixFileMode(order, (UnixFileMode)0b110_110_110);
        await _shop.Ada("deploy --no-wait -", file);
        await _shop.Says("status", "fix/db keeps crashing");
        Mesos.Write("fix.yaml", file.Replace("exit 1", $"echo db >> {order}; exec sleep 999", StringComparison.Ordinal));
        await Mesos.Refused("--force", "deploy fix.yaml", "ada");

        var corrected = await _shop.OnTerminal("deploy fix.yaml");

        Assert.True(corrected.Code == 0, corrected.Printed);
        Assert.Equal("db\nweb\n", await System.IO.File.ReadAllTextAsync(order));
        var table = Regex.Replace((await _shop.OnTerminal("service versions fix/db")).Printed, @"\e(\[[?\d;]*\w|[=>])", "");
        Assert.Matches("(?s)NOTE +current; new cmd.*NOTE +cancelled", table);
        await _shop.Ada("service stop --group fix");
    }

    [Fact]
    public async Task A_run_that_the_masters_have_forgotten_keeps_its_log_with_tail_since_and_both_outputs()
    {
        await Mesos.Try("job run --name=old --cpus=0.1 --command='seq 2000; echo why >&2; exit 3'", "ada");
        await _shop.Ada("job run --name=busy --cpus=0.1 --command=true");
        await Eventually.Holds("the masters forget the run", async () =>
        {
            await _shop.Ada("job start busy");
            return !(await _shop.Ada("tasks --all")).Contains("old.run", StringComparison.Ordinal);
        });

        Assert.Equal(string.Join('\n', Enumerable.Range(501, 1500)), await _shop.Ada("logs --tail=1500 old"));
        Assert.Equal("2000", await _shop.Ada("logs --previous --since=1h --tail=1 old"));
        Assert.Equal("why", await _shop.Ada("cat old#1 stderr"));
        Assert.Matches("(?s)2000.*why", (await _shop.OnTerminal("logs --tail=1 old")).Printed);
        await _shop.Says("logs --since=1s old", "^$");
        await Mesos.Refused("--since is 'yesterday'", "logs --since=yesterday old", "ada");
        await Mesos.Refused("there is no task", "logs old", "bob");
        await _shop.Ada("job stop old");
    }
}
