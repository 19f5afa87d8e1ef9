using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Operators;

/// <summary>What tools of Mesos 1.x see of single frameworks. The rules hide from Bob everything whose name begins with "veiled".</summary>
public sealed class TenantViewsTests(TenantViewsTests.Site site) : IClassFixture<TenantViewsTests.Site>
{
    private static readonly HttpClient Http = new();

    [Theory]
    [InlineData("/state", "open-task"), InlineData("/state.json", "open-task"), InlineData("/frameworks", "open-executor")]
    [InlineData("/tasks", "open-task"), InlineData("/tasks.json", "open-task"), InlineData("/state-summary", "open one")]
    [InlineData("/slaves", "open-role"), InlineData("/roles", "open-role"), InlineData("/roles.json", "open-role")]
    [InlineData("GET_STATE", "open-task"), InlineData("GET_TASKS", "open-task"), InlineData("GET_FRAMEWORKS", "open one")]
    [InlineData("GET_EXECUTORS", "open-executor"), InlineData("GET_AGENTS", "open-role"), InlineData("GET_ROLES", "open-role")]
    [InlineData("GET_WEIGHTS", "open-role"), InlineData("/weights", "open-role")]
    public async Task A_restricted_principal_sees_only_its_share(string request, string shown)
    {
        Assert.Contains("veiled", await Read(request), StringComparison.Ordinal);

        var text = await Read(request, GuardedCluster.Bob);

        Assert.Contains(shown, text, StringComparison.Ordinal);
        Assert.DoesNotContain("veiled", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_event_stream_is_filtered_too()
    {
        using var answer = await Send("SUBSCRIBE", GuardedCluster.Bob);
        var events = await answer.Content.ReadAsStreamAsync();
        var text = (await RecordIoReader.Next(events)).ToJsonString();

        await site.Open.Launch(Site.Sleeper("veiled-later", "nobody"), TestFramework.Command("open-later", "exit 42"));
        while (!text.Contains("status 42", StringComparison.Ordinal))
        {
            text += (await RecordIoReader.Next(events)).ToJsonString();
        }

        Assert.DoesNotContain("veiled", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tasks_are_listed_and_counted_under_the_states_that_their_scheduler_was_told()
    {
        using var answer = await Send("SUBSCRIBE", GuardedCluster.Ada);
        var events = await answer.Content.ReadAsStreamAsync();
        await RecordIoReader.Next(events);
        await site.Open.Launch(TestFramework.Command("invalid", "") with { Command = null }, Site.OfExecutor("gone", "exit 1", "root"));
        await site.Open.End(["invalid", "gone"]);

        while ((string?)(await RecordIoReader.Next(events))["task_updated"]?["state"] != "TASK_GONE")
        {
        }

        foreach (var request in (string[])["/tasks", "/state", "GET_TASKS"])
        {
            await Shows(request, "TASK_ERROR", "TASK_GONE");
        }

        await Shows("/state-summary", "\"TASK_ERROR\":1");
        await Shows("/metrics/snapshot", "terminal/task_gone\":1", "terminal/task_error\":1");
        await Shows(site.Agent + "/metrics/snapshot", "slave/tasks_gone\":1");
        await Shows(site.Agent + "/state", "TASK_GONE");
        Assert.DoesNotMatch("TASK_GONE|TASK_ERROR", await Read("/tasks.json") + await Read("/state.json"));
    }

    [Fact]
    public async Task A_framework_has_metrics_while_it_lives()
    {
        string prefix;
        await using (var framework = await TestFramework.Subscribe(site.Cluster.Master, new() { Name = "a/b c", Principal = "eve" }))
        {
            prefix = $"master/frameworks/a%2Fb%20c/{framework.Scheduler.FrameworkId}/";
            framework.Scheduler.Suppress();
            await Shows(
                "/metrics/snapshot", $"{prefix}subscribed\":1", $"{prefix}calls/suppress\":1", $"{prefix}calls/kill\":0",
                $"{prefix}roles/*/suppressed\":1", "frameworks/eve/messages_received");
        }

        await Eventually.Holds("the keys go", async () => !(await Read("/metrics/snapshot")).Contains(prefix, StringComparison.Ordinal));
        prefix = $"master/frameworks/veiled/{site.Veiled.Scheduler.FrameworkId}/";
        await Shows(
            "/metrics/snapshot", $"{prefix}tasks/active/task_running\":1", $"{prefix}tasks/active/task_staging\":0",
            $"{prefix}operations/launch\":1", $"{prefix}offers/accepted\":1");
    }

    [Fact]
    public async Task Used_resources_name_the_role_that_they_are_allocated_to()
    {
        var used = JsonNode.Parse(await Read("/slaves"))!["slaves"]![0]!["used_resources_full"]!.AsArray();

        var ofRole = used.Where(entry => (string?)entry!["allocation_info"]!["role"] == "veiled-role");
        Assert.Equal([0.1, 16], ofRole.Select(entry => (double)entry!["scalar"]!["value"]!));
    }

    [Fact]
    public async Task A_container_that_does_not_end_is_shown_as_pending()
    {
        var deaf = Path.Combine(site.Cluster.Folder, "deaf");
        await site.Open.Launch(TestFramework.Command("deaf", $"trap '' TERM; touch {deaf}; while [ -e {deaf} ]; do sleep 0.1; done") with
        {
            KillPolicy = new KillPolicy { GracePeriod = TimeSpan.FromHours(1) },
        });
        var container = (await site.Open.Reaches("deaf", TaskState.Running)).ContainerStatus!.ContainerId;
        await Eventually.Holds("the task ignores SIGTERM", () => File.Exists(deaf));

        site.Open.Scheduler.Kill(new TaskId("deaf"));

        await Shows(site.Agent + "/containerizer/debug", $"containerizer::destroy\",\"args\":{{\"containerId\":\"{container}");
        File.Delete(deaf);
    }

    [Fact]
    public async Task A_program_gets_its_name_as_a_task_in_a_group_and_as_a_health_check()
    {
        var named = new CommandInfo { Value = "sh", Shell = false, Arguments = ["a name", "-c", "test \"$0\" = 'a name'"] };
        var executor = new ExecutorInfo { ExecutorId = new("group"), Type = ExecutorType.Default, Command = CommandInfo.None };
        TaskInfo[] tasks =
        [
            TestFramework.Command("alone", "") with { Command = named },
            TestFramework.Command("grouped", "") with
            {
                Command = named,
                Group = new TaskId("grouped"),
                Executor = executor with { Resources = Resources.Parse("cpus:0.1;mem:32") },
            },
            Site.Sleeper("checked", "root") with { HealthCheck = new() { Command = named, DelaySeconds = 0, GracePeriodSeconds = 0 } },
        ];
        // What earlier tasks have freed comes in offers that hold a task but not its executor.
        var offer = await site.Open.Offer(offer => offer.Resources is { Cpus: >= 1, Mem: >= 256 });
        site.Open.Scheduler.Accept(offer, tasks.Select(task => task with { SlaveId = offer.SlaveId }), Filters.None);

        await site.Open.End(["alone", "grouped"]);
        Assert.Equal([TaskState.Finished, TaskState.Finished], site.Open.EndsOf("alone").Concat(site.Open.EndsOf("grouped")));
        await site.Open.Until("the check passes", () => site.Open.StatusesOf("checked").Any(status => status.Healthy == true));
    }

    private async Task Shows(string request, params string[] parts)
    {
        foreach (var part in parts)
        {
            await Eventually.Holds($"{request} has {part}", async () => (await Read(request)).Contains(part, StringComparison.Ordinal));
        }
    }

    private async Task<string> Read(string request, Credential? who = null)
    {
        using var answer = await Send(request, who ?? GuardedCluster.Ada);
        return await answer.Content.ReadAsStringAsync();
    }

    private async Task<HttpResponseMessage> Send(string target, Credential who)
    {
        var isCall = char.IsUpper(target[0]);
        using var request = new HttpRequestMessage(
            isCall ? HttpMethod.Post : HttpMethod.Get, new Uri(new Uri($"http://{site.Cluster.Master}"), isCall ? "/api/v1" : target));
        request.Content = isCall ? new StringContent($$"""{"type":"{{target}}"}""", Encoding.UTF8, OperatorApi.Json) : null;
        request.Headers.Add("Authorization", BasicHeader.Write(who));
        return (await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead)).EnsureSuccessStatusCode();
    }

    public sealed class Site : IAsyncLifetime
    {
        private const string Ada = """{"principals": {"values": ["ada"]}""", Nobody = """{"principals": {"type": "NONE"}""";
        private const string ByUser = $$"""[{{Ada}}, "users": {"type": "ANY"} }, {{Nobody}}, "users": {"values": ["nobody"]} }]""";

        private const string Acls = $$"""
            {
              "view_frameworks": {{ByUser}}, "view_tasks": {{ByUser}}, "view_executors": {{ByUser}},
              "view_roles": [{{Ada}}, "roles": {"type": "ANY"} }, {{Nobody}}, "roles": {"values": ["veiled-role"]} }],
              "view_flags": [{{Nobody}}, "flags": {"type": "ANY"} }]
            }
            """;

        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mesos-test-");

        public TestCluster Cluster { get; private set; } = null!;

        public TestFramework Open { get; private set; } = null!;

        public TestFramework Veiled { get; private set; } = null!;

        public string Agent { get; private set; } = "";

        public static TaskInfo Sleeper(string id, string user) =>
            TestFramework.Command(id, "") with { Command = new CommandInfo { Value = "exec sleep 1000", User = user } };

        public static TaskInfo OfExecutor(string id, string command, string user) => TestFramework.OfExecutor(id, "", "") with
        {
            Executor = new ExecutorInfo { ExecutorId = new(id), Command = new CommandInfo { Value = command, User = user } },
        };

        public async ValueTask InitializeAsync()
        {
            Cluster = await TestCluster.Start(0, "--authenticate_http", $"--credentials={GuardedCluster.Write(_folder.FullName)}",
                $"--acls={Acls}", "--roles=open-role,veiled-role", "--weights=open-role=2,veiled-role=2", "--allocation_interval=100ms");
            Cluster.Reader = GuardedCluster.Ada;
            var agent = await Cluster.StartAgent("--no-switch_user", "--executor_registration_timeout=1hrs",
                "--resources=cpus:8;mem:4096;disk(open-role):10;disk(veiled-role):10");
            Agent = (await agent.Line("agent ready: ")).Trim();

            Veiled = await TestFramework.Subscribe(Cluster.Master, new() { Name = "veiled", User = "nobody", Role = "veiled-role" });
            await Veiled.Launch(Sleeper("veiled-by-framework", "root"));
            await Veiled.Reaches("veiled-by-framework", TaskState.Running);
            Veiled.Scheduler.Deactivate();

            Open = await TestFramework.Subscribe(
                Cluster.Master, new() { Name = "open one", User = "root", Capabilities = [new(FrameworkCapabilityType.PartitionAware)] });
            await Open.Launch(
                OfExecutor("open-executor", "exec sleep 1000", "root"), OfExecutor("veiled-executor", "exec sleep 1000", "nobody"),
                Sleeper("veiled-task", "nobody"), Sleeper("open-task", "root"));
            await Open.Reaches("open-task", TaskState.Running);
        }

        public async ValueTask DisposeAsync()
        {
            await Open.DisposeAsync();
            await Veiled.DisposeAsync();
            await Cluster.DisposeAsync();
            _folder.Delete(recursive: true);
        }
    }
}
