using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;
using static System.Net.HttpStatusCode;
using static MesosOrleans.Tests.Cluster.GuardedCluster;

namespace MesosOrleans.Tests.Cluster.Operators;

/// <summary>Quota and weights over HTTP, on one agent with 4 CPUs. Each test has its own roles, and leaves no guarantee.</summary>
public sealed class QuotaTests(QuotaTests.Site site) : IClassFixture<QuotaTests.Site>
{
    private const string Size = "--resources=cpus:4;mem:1024;disk:0;ports:[]";

    [Fact]
    public async Task A_parents_limit_takes_back_and_cuts_the_offers_of_a_child_and_shows_in_roles_and_metrics()
    {
        await using var framework = await site.Subscribe("eng/web/eu");
        await framework.Offer();
        Assert.Equal(OK, await site.Update(Ada, Limit("eng", 1.5)));
        await framework.Sees<SchedulerEvent.OfferRescinded>();
        var offer = await framework.Offer(offer => offer.Resources is { Cpus: 1.5, Mem: 1024 });

        var task = TestFramework.Command("all", "sleep 600", "cpus:1.5;mem:1024");
        framework.Scheduler.Accept(offer, [task with { SlaveId = offer.SlaveId }]);
        await Eventually.Holds("the used-up offer is consumed", async () => await site.Consumed("eng") == 1.5);
        await Eventually.Holds("it is allocated to the role between", async () =>
            (await site.Role("eng/web"))["allocated"]!.ToJsonString() == """{"cpus":1.5,"mem":1024}""");
        Assert.Equal(BadRequest, await site.Update(Ada, Limit("eng", 1)));
        await Eventually.Holds("the metrics show it", async () => (await Metrics()).Count(value => value == 1.5) == 3);

        Assert.Equal(OK, await site.Update(Ada, """{"role":"eng"}"""));
        await Eventually.Holds("the metrics are gone", async () => !(await Metrics()).Any());

        async Task<IEnumerable<double>> Metrics() => (await site.Cluster.Get("/metrics/snapshot")).AsObject()
            .Where(metric => metric.Key.StartsWith("allocator/mesos/quota/roles/eng/resources/cpus/", StringComparison.Ordinal))
            .Select(metric => (double)metric.Value!);
    }

    [Fact]
    public async Task The_endpoint_sets_lists_and_removes_a_guarantee()
    {
        static string Request(int cpus) =>
            $$$"""{"role":"db/quota/ü","guarantee":[{"name":"cpus","type":"SCALAR","scalar":{"value":{{{cpus}}}}}]}""";
        Assert.Equal(Unauthorized, (await site.Send(null, "POST /quota", Request(1))).Status);
        Assert.Equal(Conflict, (await site.Send(Ada, "POST /quota", Request(5))).Status);
        await Eventually.Holds("the agent's CPUs count", async () => (await site.Send(Ada, "POST /quota", Request(4))).Status == OK);
        Assert.Equal(BadRequest, (await site.Call(Ada, "SET_QUOTA", $"\"quota_request\":{Request(1)}")).Status);
        var listed = await site.Cluster.Get("/quota");
        Assert.Equal(Unauthorized, (await site.Send(null, "DELETE /quota/db/quota/ü")).Status);
        Assert.Equal(OK, (await site.Send(Ada, "DELETE /master/quota/db/quota/ü")).Status);
        Assert.Equal((BadRequest, "Role 'db/quota/ü' has no quota set"), await site.Call(Ada, "REMOVE_QUOTA", "\"role\":\"db/quota/ü\""));

        var expected = JsonNode.Parse("""{"role":"db/quota/ü","guarantees":{"cpus":{"value":4}},"limits":{"cpus":{"value":4}}}""");
        Assert.Contains(listed["configs"]!.AsArray(), config => JsonNode.DeepEquals(expected, config));
    }

    [Fact]
    public async Task An_update_of_several_roles_is_all_or_nothing_and_follows_the_acls()
    {
        Assert.Equal(Forbidden, await site.Update(Bob, Limit("team/a", 1), Limit("team", 1)));
        Assert.Equal(BadRequest, await site.Update(Bob, Limit("team/a", 1), Limit("team/-b", 1)));
        Assert.DoesNotContain("team/a", await Listed());

        Assert.Equal(OK, await site.Update(Bob, Limit("team/a", 1)));
        Assert.Equal(OK, await site.Update(Ada, Limit("*", 9), Limit("secret", 1)));
        Assert.Equal(["*", "team/a"], (await Listed()).Intersect(["*", "secret", "team/a"]));

        async Task<IEnumerable<string>> Listed() =>
            ((await OperatorApi.Ask(site.Cluster.Master, "GET_QUOTA"))["get_quota"]!["status"]!["configs"]?.AsArray() ?? [])
            .Select(config => (string)config!["role"]!);
    }

    [Fact]
    public async Task A_new_weight_is_listed_and_rescinds_offers()
    {
        await using var framework = await site.Subscribe("shop/eu");
        await framework.Offer();
        Assert.Equal(Unauthorized, (await site.Send(null, "PUT /weights", "[]")).Status);
        Assert.Equal(OK, (await site.Send(Ada, "PUT /weights", """[{"role":"shop","weight":2.5}]""")).Status);
        Assert.Equal("""[{"role":"ads","weight":2},{"role":"shop","weight":2.5}]""", (await site.Send(null, "GET /weights")).Text);
        await framework.Sees<SchedulerEvent.OfferRescinded>();
    }

    [Theory]
    [InlineData("PUT /quota", "{}", MethodNotAllowed)]
    [InlineData("POST /quota", "{", BadRequest)]
    [InlineData("DELETE /quota", null, BadRequest)]
    [InlineData("POST /weights", "[]", MethodNotAllowed)]
    [InlineData("PUT /weights", "{}", BadRequest)]
    [InlineData("PUT /weights", "[null]", BadRequest)]
    [InlineData("PUT /weights", """[{"role":"a","weight":0}]""", BadRequest)]
    public async Task A_malformed_request_is_refused(string request, string? body, HttpStatusCode status) =>
        Assert.Equal(status, (await site.Send(Ada, request, body)).Status);

    [Fact, Trait("Category", "Long")]
    public async Task Quota_and_weights_hold_through_a_failover_while_an_agent_is_not_back()
    {
        await using var tasks = new MarkedTasks();
        await using var own = new Site();
        await own.InitializeAsync();
        Assert.Equal(OK, await own.Update(Ada, Limit("db", 5)));
        Assert.Equal(OK, (await own.Send(Ada, "PUT /weights", """[{"role":"ads","weight":7}]""")).Status);
        await using var framework = await TestFramework.Subscribe(
            own.Cluster.Master, new FrameworkInfo { Name = "db", Role = "db", Checkpoint = true, FailoverTimeout = 600 });
        await framework.Launch(TestFramework.Command("db", tasks.Sleep(), "cpus:3;mem:1024"));
        await framework.Reaches("db", TaskState.Running);

        await own.Cluster.Silo.Kill9();
        await own.Cluster.Agents[0].Kill9();
        await own.Cluster.StartSilo();
        await own.Cluster.StartAgent(Size);
        var offer = await framework.Offer();
        Assert.Equal(1, offer.Resources.Cpus);
        Assert.Equal(7, (double)(await own.Role("ads"))["weight"]!);

        await own.Cluster.RestartAgent(0, Size);
        await Eventually.Holds("the task counts again", async () => await own.Consumed("db") == 3);
        framework.Scheduler.Decline(offer);
        await framework.Offer(next => next.Resources.Cpus == 2);
    }

    private static string Limit(string role, double cpus) =>
        FormattableString.Invariant($$"""{"role":"{{role}}","limits":{"cpus":{"value":{{cpus}} } } }""");

    public sealed class Site : IAsyncLifetime
    {
        private const string Acls = """
            {"update_quotas": [{"principals": {"values": ["bob"]}, "roles": {"values": ["team/%"]}},
                               {"principals": {"values": ["bob"]}, "roles": {"type": "NONE"}}],
             "get_quotas": [{"principals": {"type": "NONE"}, "roles": {"values": ["secret"]}}]}
            """;

        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mesos-test-");

        public TestCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Cluster = await TestCluster.Start(0, $"--credentials={Write(_folder.FullName)}", $"--acls={Acls}", "--weights=ads=2");
            await Cluster.StartAgent(Size);
        }

        public async ValueTask DisposeAsync()
        {
            await Cluster.DisposeAsync();
            _folder.Delete(recursive: true);
        }

        internal Task<TestFramework> Subscribe(string role) => TestFramework.Subscribe(Cluster.Master, new() { Name = role, Role = role });

        internal async Task<JsonNode> Role(string name) =>
            (await Cluster.Get("/roles"))["roles"]!.AsArray().Single(role => (string)role!["name"]! == name)!;

        internal async Task<double?> Consumed(string role) => (double?)(await Role(role))["quota"]!["consumed"]!["cpus"];

        internal async Task<HttpStatusCode> Update(Credential who, params string[] configs) =>
            (await Call(who, "UPDATE_QUOTA", $"\"quota_configs\":[{string.Join(',', configs)}]")).Status;

        internal Task<(HttpStatusCode Status, string Text)> Call(Credential who, string type, string part) =>
            OperatorApi.Post(Cluster.Master, OperatorApi.Call(type, part), who);

        internal async Task<(HttpStatusCode Status, string Text)> Send(Credential? who, string line, string? body = null)
        {
            using var request = new HttpRequestMessage(new(line.Split(' ')[0]), $"http://{Cluster.Master}{line.Split(' ')[1]}");
            request.Content = body is null ? null : new StringContent(body);
            if (who is not null)
            {
                request.Headers.Add("Authorization", BasicHeader.Write(who));
            }

            var (status, _, text) = await OperatorApi.Send(request);
            return (status, text);
        }
    }
}
