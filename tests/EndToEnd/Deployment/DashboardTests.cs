using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>The dashboards for Grafana: made from one source, and each of their queries has an answer.</summary>
public sealed class DashboardTests
{
    /// <summary>Some take a second, since Prometheus looks once in that time.</summary>
    private const int RoundsMax = 600;

    /// <summary>What the last run got, line by line, for who wants to see it.</summary>
    private static readonly string Answers = Path.Combine(Repository.Root, "artifacts/dashboard-answers.tsv");

    private static readonly string Folder = Path.Combine(Repository.Root, "deploy/grafana");

    [Fact]
    public void The_dashboards_are_those_of_their_source()
    {
        var expected = DashboardPanels.All.GroupBy(line => line.Dashboard)
            .ToDictionary(dashboard => $"{dashboard.Key}.json", dashboard => DashboardDocument.Of(dashboard.Key, dashboard));
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
            foreach (var (name, text) in expected)
                File.WriteAllText(Path.Combine(Folder, "dashboards", name), text);

        Assert.Equal(["agents.json", "cluster.json", "frameworks.json", "orleans.json", "registrar.json", "services.json"],
            expected.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(expected.Keys.Order(StringComparer.Ordinal), Directory.GetFiles(Folder + "/dashboards").Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.All(expected, one => Assert.Equal(one.Value, File.ReadAllText(Path.Combine(Folder, "dashboards", one.Key))));
        Assert.Contains($"uid: {DashboardDocument.DataSource}\n", File.ReadAllText(Folder + "/provisioning/datasources/prometheus.yml"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Prometheus_answers_the_query_of_every_panel_with_a_number()
    {
        await using var cluster = await LocalCluster.Start();
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        await Mesos.Run(
            "quota", "set", "ads", "--guarantee=cpus:0.1;mem:1", "--limit=cpus:1;mem:64", "--force", $"--master={cluster.Master}");
        var port = FreePorts.Next();
        await using var prometheus = await PrometheusServer.Start(cluster.Master, $"127.0.0.1:{port}");
        await Eventually.Holds("the silo was asked", async () => await prometheus.Answer("sum(up{job=\"silo\"})") == "1");
        // Rates speak of what happens while Prometheus looks: this agent comes, and gets the tasks, since they fit nowhere else.
        using var folder = new TemporaryFolder();
        await using var agent = TestProgram.Start(
            "AgentHost", $"--master={cluster.Master}", $"--port={port}", $"--work_dir={folder.Path}",
            "--resources=cpus:64;mem:4096;disk:4096",
            "--publish_ip=127.0.0.2", "--kill_tasks_on_exit", "--recovery_timeout=1secs");
        var (published, master) = (FreePorts.Next(), $"--master={cluster.Master}");
        var created = await Mesos.Run(
            "service", "run", master, "--name=web", "--command=true", "--instances=0", $"--publish=http://:{published}");
        Assert.True(created.Code == 0, created.Errors);
        await Mesos.Run("job", "run", master, "--name=report", "--command=true", "--cron=0 0 29 2 *");
        await Eventually.Holds("the job is measured", async () => await prometheus.Answer("max(job_runs_active)") == "0");
        using var client = new HttpClient();
        await AwaitRouterMetrics(prometheus, agent, client, $"http://127.0.0.2:{published}/");

        var silent = DashboardPanels.All.ToList();
        var answers = new Dictionary<PanelLine, string>();
        for (var round = 0; silent.Count > 0 && round < RoundsMax; round++)
        {
            await framework.Launch(TestFramework.Command($"measured-{round}", "true", "cpus:33;mem:32"));
            await framework.Reaches($"measured-{round}", TaskState.Finished);
            await Task.WhenAny(client.GetStringAsync($"http://127.0.0.2:{published}/"));
            foreach (var line in silent.ToList())
            {
                if (await prometheus.Answer(line.Query.Replace("$__rate_interval", "30s", StringComparison.Ordinal)) is { } number)
                {
                    answers[line] = number;
                    silent.Remove(line);
                }
            }
        }

        await File.WriteAllLinesAsync(Answers, DashboardPanels.All.Where(answers.ContainsKey).Select(line => $"{line.Dashboard}\t{line.Panel}\t{line.Legend}\t{answers[line]}\t{line.Query}"));
        Assert.Equal([], silent.Select(line => line.Query));
    }

    [Theory, InlineData("gridPos", 0), InlineData("gridPosition", 2)]
    public async Task The_dashboards_have_the_types_of_Grafanas_schema(string field, int exitCode)
    {
        using var folder = new TemporaryFolder();
        var modules =
            Directory.CreateSymbolicLink($"{folder.Path}/node_modules", $"{Repository.Root}/artifacts/grafana-schema/node_modules");
        var all = string.Join(',', Directory.GetFiles(Folder + "/dashboards").Select(File.ReadAllText))
            .Replace("gridPos", field, StringComparison.Ordinal);
        var source =
            folder.File("all.ts", $"import type {{ Dashboard }} from '@grafana/schema';\nexport const all: Dashboard[] = [{all}];");
        await using var compiler = TestProgram.StartCommand(
            ["node", $"{modules.FullName}/typescript/bin/tsc", "--noEmit", "--strict", "--skipLibCheck", "--module", "preserve", source]);

        Assert.True(await compiler.Exit() == exitCode, compiler.Output);
    }

    [Fact]
    public async Task Each_alert_fires_when_its_trouble_has_lasted_and_ends_with_it()
    {
        await using var test = TestProgram.StartCommand(
            ["promtool", "test", "rules", Path.Combine(Repository.Root, "deploy/prometheus/alerts.test.yml")]);
        Assert.True(await test.Exit() == 0, test.Output);
    }

    [Fact]
    public async Task Prometheus_takes_the_configuration_of_the_composed_cluster()
    {
        // The passwords and the CA that it names exist only in its container.
        await using var check = TestProgram.StartCommand(
            ["promtool", "check", "config", "--syntax-only", Path.Combine(Repository.Root, "deploy/prometheus/prometheus.yml")]);
        Assert.Equal(0, await check.Exit());
    }

    private static async Task AwaitRouterMetrics(PrometheusServer prometheus, TestProgram agent, HttpClient client, string url)
    {
        Exception? answer = null;
        var failure = await Record.ExceptionAsync(() => Eventually.Holds("the router is measured", async () =>
        {
            answer = await Record.ExceptionAsync(() => client.GetStringAsync(url));
            return await prometheus.Answer("sum(rate(router_requests_total[30s]))") is not null;
        }));
        var isScraped = await prometheus.Answer("up{job=\"agent\"}");
        Assert.True(failure is null, $"{failure?.Message}\n{url}: {answer?.Message}\nup: {isScraped}\n{agent.Output}");
    }
}
