using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Operators;

/// <summary>Operators and schedulers reserve on one real agent. Each test removes what it has made.</summary>
public sealed class ReservationTests(ReservationTests.Fixture fixture) : IClassFixture<ReservationTests.Fixture>
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromMinutes(3) };

    private TestCluster Cluster => fixture.Cluster;

    [Fact]
    public async Task An_operator_reserves_offered_resources_and_takes_a_volume_through_its_life()
    {
        await using var hoarder = await TestFramework.Subscribe(Cluster.Master);
        var offer = await hoarder.Offer(offer => offer.Resources.Disk > 10);

        Assert.Equal((202, ""), await Form("reserve", Disk(90, "ads")));
        await hoarder.Sees<SchedulerEvent.OfferRescinded>(gone => gone.OfferId == offer.Id);
        await Call("RESERVE_RESOURCES", $"\"source\":[{Disk(90, "ads")}],\"resources\":[{Disk(90)}]");
        Assert.Equal((202, ""), await Form("create-volumes", Volume(10)));
        var directory = Path.Combine(Cluster.Folder, "agent-0/volumes/roles/eng/v");
        Assert.True(Directory.Exists(directory));
        await Call("GROW_VOLUME", $"\"volume\":{Volume(10)},\"addition\":{Disk(30)}");
        await Call("SHRINK_VOLUME", $"\"volume\":{Volume(40)},\"subtract\":{{\"value\":15}}");

        await Eventually.Holds("the volume is listed", async () =>
            (await Listed()).Any(row => (double?)row!["resource"]!["scalar"]!["value"] == 25));
        Assert.All(await Listed(), row => Assert.Equal(("ada", true), ((string?)row!["principal"], (double)row["unused_since"]! > 0)));
        Assert.Equal(409, (await Form("unreserve", Disk(90))).Status);
        Assert.Equal(403, (await Form("destroy-volumes", Volume(25, "bob"), GuardedCluster.Bob)).Status);

        var slave = (await Cluster.Get("/slaves"))["slaves"]![0]!;
        Assert.Equal((90, 10), ((double)slave["reserved_resources"]!["eng"]!["disk"]!, (double)slave["unreserved_resources"]!["disk"]!));
        var shown = Assert.Single(slave["reserved_resources_full"]!["eng"]!.AsArray(), entry => entry!["disk"] is not null)!;
        Cluster.Reader = GuardedCluster.Bob;
        var hidden = await Listed();
        Cluster.Reader = GuardedCluster.Ada;
        Assert.Empty(hidden);

        Assert.Equal((202, ""), await Form("destroy-volumes", shown.ToJsonString()));
        Assert.False(Directory.Exists(directory));
        Assert.Equal((202, ""), await Form("unreserve", Disk(90)));
        await Eventually.Holds("the metric counts", async () => await Cluster.Metric("master/operations/grow_volume/finished") == 1);
    }

    [Fact]
    public async Task Concurrent_requests_get_a_conflict_only_when_the_disk_is_taken()
    {
        await using var hoarder = await TestFramework.Subscribe(Cluster.Master);
        await hoarder.Offer();

        var answers = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => Form("reserve", Disk(10))));

        Assert.Equal([.. Enumerable.Repeat(202, 10), 409, 409], answers.Select(answer => answer.Status).Order());
        await Call("UNRESERVE_RESOURCES", $"\"resources\":[{Disk(100)}]");
    }

    [Fact]
    public async Task A_bad_request_gets_the_status_of_mesos_and_the_reason()
    {
        await Refused(405, "Expecting one of { 'POST' }", Send(OperatorApi.Request(Cluster.Master, "GET", null, "", "/reserve")));
        await Refused(400, "Missing 'slaveId'", Form("reserve", Disk(1), slave: ""));
        await Refused(400, "No agent found with specified ID", Form("reserve", Disk(1), slave: "none"));
        await Refused(400, "Error in parsing 'resources'", Form("reserve", "{"));
        await Refused(400, "Error in parsing 'resources'", Form("reserve", "7"));
        await Refused(400, "Invalid RESERVE operation on agent", Form("reserve", Disk(1), GuardedCluster.Bob));
        await Refused(400, "'unlisted'", Form("reserve", Disk(1, "unlisted")));
        await Refused(400, "'allocation_info'", Form("reserve", Disk(1, more: ",\"allocation_info\":{}")));
        await Refused(400, "'revocable'", Form("reserve", Disk(1, more: ",\"revocable\":{}")));
        await Refused(400, "is not unique", Form("create-volumes", $"{Volume(1)},{Volume(1)}"));
        await Refused(400, "Persistent volumes not found", Form("destroy-volumes", Volume(1)));
        await Refused(403, "reserve_resources", Form("reserve", $"{Disk(1)},{Disk(1, "closed")}"));
        await Refused(409, "needs disk(*):101, but the agent has disk(*):100 free", Form("reserve", Disk(101)));

        static async Task Refused(int status, string reason, Task<(int Status, string Text)> answer)
        {
            Assert.Contains(reason, (await answer).Text, StringComparison.Ordinal);
            Assert.Equal(status, (await answer).Status);
        }
    }

    [Fact]
    public async Task A_volume_outlives_the_framework_that_made_it_and_an_operator_removes_it()
    {
        var info = new FrameworkInfo { Name = "db", Role = "eng", Principal = "ada" };
        var space = Resource.Scalar("disk", 10_000).Reserve(new("eng", "ada") { Labels = [new("app", "db")] });
        var volume = space.AsVolume("v", "data", "ada");
        await using (var first = await TestFramework.Subscribe(Cluster.Master, info))
        {
            var offers = await Gather(first, space.Unreserve());
            var outcomes = await first.Scheduler.Apply(offers,
            [
                OfferOperation.Reserve(Resources.Of(space)), OfferOperation.Create(volume), OfferOperation.Create(volume),
                Launch("echo kept > data/file"),
            ]).WaitAsync(Http.Timeout);
            Assert.Equal([OperationState.Finished, OperationState.Finished, OperationState.Error], outcomes.Select(one => one.State));
            Assert.EndsWith("Persistence ID 'v' is not unique", outcomes[2].Message, StringComparison.Ordinal);
            Assert.Equal(TaskState.Finished, (await first.Reaches("t", TaskState.Finished)).State);
            await Eventually.Holds("the outcomes are acknowledged", async () => await Operations() is null);
        }

        await using var second = await TestFramework.Subscribe(Cluster.Master, info);
        second.Scheduler.AcceptOperations(await Gather(second, volume), [Launch("grep kept data/file")]);
        Assert.Equal(TaskState.Finished, (await second.Reaches("t", TaskState.Finished)).State);
        await Call("DESTROY_VOLUMES", $"\"volumes\":[{Volume(10)}]");
        await Call("UNRESERVE_RESOURCES", $"\"resources\":[{Disk(10)}]");

        OfferOperation Launch(string command) => OfferOperation.Launch(TestFramework.Command("t", command) with
        {
            SlaveId = new(fixture.Slave),
            Resources = Resources.Parse("cpus:1;mem:32") + Resources.Of(volume),
        });

        // The end of an earlier framework can split the agent into several offers.
        static async Task<List<Offer>> Gather(TestFramework framework, Resource disk)
        {
            var (offers, wanted) = (new List<Offer>(), Resources.Parse("cpus:1;mem:32") + Resources.Of(disk));
            while (!offers.Aggregate(Resources.Empty, (sum, offer) => sum + offer.Resources).Contains(wanted))
                offers.Add(await framework.Offer());
            return offers;
        }
    }

    [Fact]
    public async Task A_scheduler_over_http_acknowledges_its_feedback_and_is_offered_its_reservation()
    {
        using var subscribe = Request(OperatorApi.Call("SUBSCRIBE", """ "framework_info":{"user":"root","name":"h","role":"eng"} """));
        using var answer = await Http.SendAsync(subscribe, HttpCompletionOption.ResponseHeadersRead);
        var (stream, unread) = (await answer.Content.ReadAsStreamAsync(), new List<JsonNode>());
        var framework = (await Next("subscribed"))["framework_id"]!;
        var offer = await OfferWith(entry => (string?)entry["name"] == "disk" && (double)entry["scalar"]!["value"]! >= 5);

        await Say("ACCEPT", $$"""
            "offer_ids":[{{offer}}],"operations":[{"type":"RESERVE","id":{"value":"o"},"reserve":{"resources":[{{Disk(5)}}]} }]
            """);

        var status = (await Next("update_operation_status"))["status"]!;
        Assert.Equal("OPERATION_FINISHED", (string?)status["state"]);
        await OfferWith(entry => JsonNode.DeepEquals(entry, JsonNode.Parse(Disk(5))));
        await Eventually.Holds("it is listed", async () => (string?)(await Operations())?[0]!["info"]!["id"]?["value"] == "o");
        await Say("ACKNOWLEDGE_OPERATION_STATUS", $$"""
            "agent_id":{{status["agent_id"]}},"operation_id":{"value":"o"},"uuid":"{{status["uuid"]!["value"]}}"
            """);
        await Eventually.Holds("it is forgotten", async () => await Operations() is null);
        await Say("TEARDOWN", "");
        Assert.Equal((202, ""), await Form("unreserve", Disk(5)));

        HttpRequestMessage Request(string body)
        {
            var request = OperatorApi.Request(Cluster.Master, "POST", OperatorApi.Json, body, "/api/v1/scheduler");
            request.Headers.Add("Authorization", BasicHeader.Write(GuardedCluster.Ada));
            return request;
        }

        async Task Say(string type, string part)
        {
            using var request = Request(OperatorApi.Call(type, part).Insert(1, $"\"framework_id\":{framework},"));
            request.Headers.Add("Mesos-Stream-Id", answer.Headers.GetValues("Mesos-Stream-Id"));
            Assert.Equal(202, (int)(await OperatorApi.Send(request)).Status);
        }

        async Task<JsonNode> OfferWith(Func<JsonNode, bool> fits) =>
            (await Next("offers"))["offers"]!.AsArray().FirstOrDefault(one => one!["resources"]!.AsArray().Any(fits!))?["id"]
            ?? await OfferWith(fits);

        async Task<JsonNode> Next(string part)
        {
            using var limit = new CancellationTokenSource(Http.Timeout);
            JsonNode? found;
            while ((found = unread.Find(told => told[part] is not null)) is null)
                unread.Add(await RecordIoReader.Next(stream).WaitAsync(limit.Token));
            unread.Remove(found);
            return found[part]!;
        }
    }

    private static string Disk(int size, string role = "eng", string more = "") => $$"""
        {"name":"disk","type":"SCALAR","scalar":{"value":{{size}} },"role":"{{role}}",
         "reservation":{"principal":"ada","labels":{"labels":[{"key":"app","value":"db"}]} } {{more}} }
        """;

    private static string Volume(int size, string creator = "ada") => Disk(size, more: $$"""
        ,"disk":{"persistence":{"id":"v","principal":"{{creator}}"},"volume":{"container_path":"data","mode":"RW"} }
        """);

    private static async Task<(int Status, string Text)> Send(HttpRequestMessage request, Credential? who = null)
    {
        using var sent = request;
        sent.Headers.Add("Authorization", BasicHeader.Write(who ?? GuardedCluster.Ada));
        var (status, _, text) = await OperatorApi.Send(sent);
        return ((int)status, text);
    }

    private Task<(int Status, string Text)> Form(string route, string entries, Credential? who = null, string? slave = null)
    {
        var field = route.EndsWith("volumes", StringComparison.Ordinal) ? "volumes" : "resources";
        var form = new FormUrlEncodedContent([new("slaveId", slave ?? fixture.Slave), new(field, $"[{entries}]")]);
        return Send(new(HttpMethod.Post, $"http://{Cluster.Master}/{route}") { Content = form }, who);
    }

    private async Task Call(string type, string part) => Assert.Equal((202, ""), await Send(OperatorApi.Request(
        Cluster.Master, "POST", OperatorApi.Json, OperatorApi.Call(type, $"{OperatorApi.Id("agent_id", fixture.Slave)},{part}"))));

    private async Task<JsonArray> Listed() => (await Cluster.Get("/reservations"))["reservations"]!.AsArray();

    private async Task<JsonNode?> Operations() =>
        (await OperatorApi.Ask(Cluster.Master, "GET_OPERATIONS", GuardedCluster.Ada))["get_operations"]!["operations"];

    public sealed class Fixture : IAsyncLifetime
    {
        private const string Acls = """
            {"reserve_resources": [{"principals": {"type": "NONE"}, "roles": {"values": ["closed"]}}],
             "view_roles": [{"principals": {"values": ["bob"]}, "roles": {"type": "NONE"}}],
             "destroy_volumes": [{"principals": {"values": ["bob"]}, "creator_principals": {"values": ["bob"]}},
                                 {"principals": {"values": ["bob"]}, "creator_principals": {"type": "NONE"}}]}
            """;

        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mesos-test-");

        public TestCluster Cluster { get; private set; } = null!;

        public string Slave { get; private set; } = "";

        public async ValueTask InitializeAsync()
        {
            Cluster = await TestCluster.Start(
                0, $"--credentials={GuardedCluster.Write(_folder.FullName)}", $"--acls={Acls}", "--roles=eng,ads,closed",
                "--authenticate_http", "--allocation_interval=100ms");
            Cluster.Reader = GuardedCluster.Ada;
            await Cluster.StartAgent("--resources=cpus:2;mem:256;disk:100");
            await Eventually.Holds("the agent is listed", async () => (await Cluster.Slaves()).Count == 1);
            Slave = (string)(await Cluster.Slaves())[0]!["id"]!;
        }

        public async ValueTask DisposeAsync()
        {
            await Cluster.DisposeAsync();
            _folder.Delete(recursive: true);
        }
    }
}
