using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Operators;

/// <summary>The maintenance API of Mesos 1.x. Each test leaves an empty schedule and the agents "a" and "b".</summary>
public sealed class MaintenanceTests(MaintenanceTests.Machines machines) : IClassFixture<MaintenanceTests.Machines>
{
    private const string SchedulePath = "/maintenance/schedule", StatusPath = "/maintenance/status";
    private const long Start = 1893456000000000001;

    private static readonly Credential Ops = new("ops", "secret");

    private TestCluster Cluster => machines.Cluster;

    [Fact]
    public async Task A_scheduled_machine_is_announced_taken_down_and_brought_up()
    {
        await using var framework = await TestFramework.Subscribe(Cluster.Master);
        var agent = await LaunchOn(framework, "a");
        var ofA = await framework.Offer(offer => offer.Hostname == "a");
        var ofB = await framework.Offer(offer => offer is { Hostname: "b", Unavailability: null });

        await Change(SchedulePath, Schedule("A"));
        Assert.Equal(Schedule("A"), (await Cluster.Get(SchedulePath)).ToJsonString());
        await framework.Sees<SchedulerEvent.OfferRescinded>(gone => gone.OfferId == ofA.Id);
        Assert.Equal(Start, (await framework.Offer(offer => offer.Hostname == "a")).Unavailability!.Start.Nanoseconds);
        var first = Assert.Single((await framework.Sees<SchedulerEvent.InverseOffersMade>()).InverseOffers);
        Assert.Equal((agent, Start), (first.SlaveId, first.Unavailability.Start.Nanoseconds));

        framework.Scheduler.DeclineInverseOffer(first, Filters.None);
        var second = await framework.Sees<SchedulerEvent.InverseOffersMade>(made => made.InverseOffers[0].Id != first.Id);
        await AnswerIs("DECLINE");
        framework.Scheduler.AcceptInverseOffer(second.InverseOffers[0]);
        await AnswerIs("ACCEPT");
        var drain = OperatorApi.Call("DRAIN_AGENT", OperatorApi.Id("agent_id", agent.Value));
        Assert.Equal(HttpStatusCode.BadRequest, (await Send("/api/v1", drain)).Status);

        await Change("/machine/down", """[{"hostname":"a"}]""");
        var lost = await framework.Reaches("task", TaskState.Lost);
        Assert.Equal((TaskState.Lost, TaskStatusReason.SlaveRemoved), (lost.State, lost.Reason));
        Assert.Equal(1, await Cluster.Agents[0].Exit());
        Assert.Equal("""{"down_machines":[{"hostname":"A"}]}""", (await Cluster.Get(StatusPath)).ToJsonString());
        await IsRefused("a");

        await Change("/api/v1", OperatorApi.Call("STOP_MAINTENANCE", """ "machines":[{"hostname":"a"}] """));
        Assert.Equal("{}", (await Cluster.Get(SchedulePath)).ToJsonString());
        await Cluster.RestartAgent(0, "--hostname=a");
        Assert.Null((await framework.Offer(offer => offer.Hostname == "a" && offer.SlaveId != agent)).Unavailability);
        Assert.DoesNotContain(new SchedulerEvent.OfferRescinded(ofB.Id), framework.Events);
    }

    [Fact]
    public async Task An_http_scheduler_gets_inverse_offers_and_answers_them()
    {
        const string Api = "/api/v1/scheduler";
        await Change("/api/v1", OperatorApi.Call("UPDATE_MAINTENANCE_SCHEDULE", $"\"schedule\":{Schedule("b")}"));
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Add("Authorization", BasicHeader.Write(Ops));
        using var subscribe = OperatorApi.Request(
            Cluster.Master, "POST", OperatorApi.Json, OperatorApi.Call("SUBSCRIBE", """ "framework_info":{"user":"u","name":"n"} """), Api);
        using var subscription = await http.SendAsync(subscribe, HttpCompletionOption.ResponseHeadersRead);
        await using var events = await subscription.Content.ReadAsStreamAsync();

        var offer = Scheduled(await Next("offers", part => Scheduled(part) is not null))!;
        var inverse = (await Next("inverse_offers"))["inverse_offers"]![0]!;
        Assert.All(["url", "agent_id", "framework_id", "unavailability"], field => Assert.Equal($"{offer[field]}", $"{inverse[field]}"));
        Assert.Contains("inverse_offers", (await OperatorApi.Post(Cluster.Master, "GET_FRAMEWORKS", Ops)).Text, StringComparison.Ordinal);
        var accept = $$"""
            {"type": "ACCEPT_INVERSE_OFFERS", "framework_id": {{inverse["framework_id"]}}, "accept_inverse_offers":
              {"filters": {"refuse_seconds": 0}, "inverse_offer_ids": [{"value": "unknown"}, {{inverse["id"]}}]} }
            """;
        var stream = ("Mesos-Stream-Id", subscription.Headers.GetValues("Mesos-Stream-Id").Single());
        Assert.Equal(HttpStatusCode.Accepted, (await Send(Api, accept, "ops", stream)).Status);
        var again = (await Next("inverse_offers"))["inverse_offers"]![0]!;
        await AnswerIs("ACCEPT");

        await Change(SchedulePath, "{}");
        Assert.Equal($"{again["id"]}", $"{(await Next("rescind_inverse_offer"))["inverse_offer_id"]}");

        static JsonNode? Scheduled(JsonNode part) => part["offers"]!.AsArray().FirstOrDefault(one => one!["unavailability"] is not null);

        async Task<JsonNode> Next(string name, Predicate<JsonNode>? fits = null) =>
            (await RecordIoReader.Next(events))[name] is { } part && fits?.Invoke(part) != false ? part : await Next(name, fits);
    }

    [Fact]
    public async Task A_change_needs_a_login_its_acl_and_the_current_revision()
    {
        const string List = """[{"hostname":"spare"}]""";
        await Change(SchedulePath, Schedule("spare"));
        (string Path, string Body)[] changes =
        [
            (SchedulePath, "{}"), ("/machine/down", List), ("/machine/up", List),
            ("/api/v1", OperatorApi.Call("UPDATE_MAINTENANCE_SCHEDULE", "\"schedule\":{}")),
            ("/api/v1", OperatorApi.Call("START_MAINTENANCE", $"\"machines\":{List}")),
            ("/api/v1", OperatorApi.Call("STOP_MAINTENANCE", $"\"machines\":{List}")),
        ];
        foreach (var (path, body) in changes)
        {
            Assert.Equal(HttpStatusCode.Unauthorized, (await Send(path, body, who: null)).Status);
            Assert.Equal(HttpStatusCode.Forbidden, (await Send(path, body, "guest")).Status);
            Assert.Equal(HttpStatusCode.Forbidden, (await Send(path, body, "reader")).Status);
            Assert.Equal(HttpStatusCode.BadRequest, (await Send(path, body[..^1])).Status);
        }

        Assert.Equal((HttpStatusCode.OK, "{}"), await Send(SchedulePath, null, "guest"));
        Assert.Equal((HttpStatusCode.OK, "{}"), await Send(StatusPath, null, "guest"));
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await Send("/machine/down", null)).Status);
        Assert.Equal(HttpStatusCode.PreconditionFailed, (await Send(SchedulePath, "{}", "ops", ("If-Match", "\"0\""))).Status);
        Assert.Equal((HttpStatusCode.OK, Schedule("spare")), await Send(SchedulePath, null, "reader"));
        await Change(SchedulePath, "{}");
    }

    [Fact, Trait("Category", "Long")]
    public async Task The_schedule_and_the_modes_outlive_the_silo()
    {
        var info = new FrameworkInfo { Name = "test", Checkpoint = true, FailoverTimeout = 600 };
        await using var framework = await TestFramework.Subscribe(Cluster.Master, info);
        await LaunchOn(framework, "b");
        await Change(SchedulePath, Schedule("b", "c"));
        await Change("/machine/down", """[{"hostname":"c"}]""");
        var before = (await framework.Sees<SchedulerEvent.InverseOffersMade>()).InverseOffers[0];

        await Cluster.Silo.DisposeAsync();
        await Cluster.StartSilo();
        await framework.Sees<SchedulerEvent.InverseOffersMade>(made => made.InverseOffers[0].Id != before.Id);
        Assert.Equal(before.Unavailability, (await framework.Offer(offer => offer.Hostname == "b")).Unavailability);
        await IsRefused("c");

        await framework.Scheduler.Teardown();
        await Change("/machine/up", """[{"hostname":"c"}]""");
        await Change(SchedulePath, "{}");
    }

    private static string Schedule(params string[] hosts) =>
        """{"windows":[{"machine_ids":[""" + string.Join(',', hosts.Select(host => $$"""{"hostname":"{{host}}"}"""))
        + """],"unavailability":{"start":{"nanoseconds":""" + Start + "}}}]}";

    // An earlier test's window may not have left the agent yet.
    private static async Task<SlaveId> LaunchOn(TestFramework framework, string host)
    {
        var offer = await framework.Offer(one => one.Hostname == host && one.Unavailability is null);
        framework.Scheduler.Accept(offer, [TestFramework.Command("task", "sleep 1000") with { SlaveId = offer.SlaveId }], Filters.None);
        await framework.Reaches("task", TaskState.Running);
        return offer.SlaveId;
    }

    private async Task IsRefused(string host)
    {
        await using var agent = Cluster.StartAgentUnawaited(Path.Combine(Cluster.Folder, $"refused-{host}"), $"--hostname={host}");
        await agent.Says("Machine is `DOWN`");
        Assert.Equal(1, await agent.Exit());
    }

    private Task AnswerIs(string status) => Eventually.Holds($"the status shows {status}", async () =>
        (string?)(await Cluster.Get(StatusPath))["draining_machines"]![0]!["statuses"]?[0]!["status"] == status);

    private async Task Change(string path, string body) => Assert.Equal((HttpStatusCode.OK, ""), await Send(path, body));

    private async Task<(HttpStatusCode Status, string Text)> Send(
        string path, string? body, string? who = "ops", params (string Name, string Value)[] headers)
    {
        using var request = OperatorApi.Request(Cluster.Master, body is null ? "GET" : "POST", OperatorApi.Json, body ?? "", path);
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        if (who is not null)
        {
            request.Headers.Add("Authorization", BasicHeader.Write(Ops with { Principal = who }));
        }

        var (status, _, text) = await OperatorApi.Send(request);
        return (status, text);
    }

    public sealed class Machines : IAsyncLifetime
    {
        private const string DenyGuest = """[{"principals": {"values": ["guest"]}, "machines": {"type": "NONE"}}]""";

        private const string Acls = $$"""
            {"update_maintenance_schedules": {{DenyGuest}}, "start_maintenances": {{DenyGuest}}, "stop_maintenances": {{DenyGuest}},
             "get_maintenance_schedules": {{DenyGuest}}, "get_maintenance_statuses": {{DenyGuest}},
             "change_endpoints": [{"principals": {"values": ["reader"]}, "paths": {"type": "NONE"} }]}
            """;

        private readonly TemporaryFolder _folder = new();

        public TestCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            var credentials = Path.Combine(_folder.Path, "credentials");
            await File.WriteAllTextAsync(credentials, "ops secret\nguest secret\nreader secret\n");
            // Pings are so rare that an agent learns of a shutdown only by being told.
            Cluster = await TestCluster.Start(
                0, "--authenticate_http", $"--credentials={credentials}", $"--acls={Acls}", "--allocation_interval=100ms",
                "--slave_ping_timeout=10mins");
            Cluster.Reader = Ops;
            await Cluster.StartAgent("--hostname=a");
            await Cluster.StartAgent("--hostname=b");
        }

        public async ValueTask DisposeAsync()
        {
            await (Cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
            _folder.Dispose();
        }
    }
}
