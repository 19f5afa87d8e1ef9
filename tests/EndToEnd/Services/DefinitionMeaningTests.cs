using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Services;

/// <summary>Definitions from Marathon and crontabs, on an agent that is not at 127.0.0.1.</summary>
public sealed class DefinitionMeaningTests
{
    private const string Server = """
        import http.server, os, sys
        class Page(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(302 if self.path == "/" else 503)
                self.send_header("Location", "/login")
                self.end_headers()
                self.wfile.write(b"warming")
        http.server.HTTPServer((sys.argv[1], int(os.environ["PORT0"])), Page).serve_forever()
        """;

    [Fact]
    public async Task Checks_ask_where_Marathons_do_and_a_schedule_is_explained()
    {
        await using var cluster = await TestCluster.Start(0);
        using var folder = new TemporaryFolder();
        using var http = new HttpClient { BaseAddress = new($"http://{cluster.Master}") };
        var (master, first, second) = ($"--master={cluster.Master}", FreePorts.Next(), FreePorts.Next());
        await using var agent = TestProgram.Start(
            "AgentHost", master, "--ip=127.0.0.2", "--hostname=127.0.0.2", "--port=0", $"--work_dir={folder.Path}/agent",
            "--kill_tasks_on_exit", $"--resources=cpus:4;ports:[{first}-{first},{second}-{second}]");
        var server = folder.File("server.py", Server);
        var apps = folder.File("apps.yaml", $$"""
            - id: outside
              cmd: exec python3 {{server}} $HOST
              healthChecks: &checks [{intervalSeconds: 1, gracePeriodSeconds: 0, maxConsecutiveFailures: 0}]
              readinessChecks: [{portName: default, path: /ready, intervalSeconds: 1, preserveLastResponse: true}]
            - id: inside
              cmd: exec python3 {{server}} 127.0.0.1
              healthChecks: *checks
              check: {http: {path: /ready}, delaySeconds: 0, intervalSeconds: "1"}
            """);
        Assert.Equal(0, (await Mesos.Run("service", "run", master, "--no-wait", apps)).Code);

        await Shows("v2/services/outside", "\"healthy\":true");
        await Shows("v2/apps/outside?embed=app.readiness", "\"body\":\"warming\"");
        await Shows("v2/services/inside", "\"checkResult\":{\"http\":{\"statusCode\":503}}");
        await Shows("v2/services/inside", "refused (127.0.0.2:");

        var job = await Mesos.Run("job", "run", master, "--name=j", "--command=true", "--cron=CRON_TZ=Asia/Tokyo 5 0 9 1 1 *");
        Assert.Matches(@"the second;.*\nj runs at 09:00:05, on day 1, in January \(Asia/Tokyo\)\nnext:(.*01-01.00:00:05){3}", job.Errors);
        agent.Signal("TERM");
        await agent.Exit();

        Task Shows(string path, string text) => Eventually.Holds($"{path} has {text}", async () =>
            (await http.GetStringAsync(new Uri(path, UriKind.Relative))).Contains(text, StringComparison.Ordinal));
    }
}
