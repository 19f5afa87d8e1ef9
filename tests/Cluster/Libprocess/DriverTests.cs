using System.Net;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Libprocess;

public sealed class DriverTests(DriverTests.Fixture fixture) : IClassFixture<DriverTests.Fixture>
{
    internal static readonly string ExecutorScript = Path.Combine(Repository.Root, "tests/Cluster/Libprocess/executor.py");
    internal static readonly string Executor = $"exec python3 {ExecutorScript}";

    private static readonly HttpClient Http = new();

    private TestCluster Cluster => fixture.Cluster;

    [Fact]
    public async Task The_captured_schedulers_hear_what_Mesos_told_them()
    {
        await using var replay = new CaptureReplay(Cluster.Master, Executor);

        await replay.Play("02", "03", "04", "05", "06", "08");

        Assert.Equal(
            "t1 Running, t1 Finished, t2 Running, t2 Killed, t3 Running, ExecutorToFrameworkMessage, t3 Finished, t4 Running, "
            + "FrameworkErrorMessage, ExecutorToFrameworkMessage, t4 Running, t4 Killed",
            string.Join(", ", replay.Matched));
        await NoFrameworkIsLeft();
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_driver_keeps_its_ID_through_repeats_and_gets_unacknowledged_updates_after_a_new_leader(bool isLegacy)
    {
        await using var driver = new TestDriver(Cluster.Master, isLegacy);
        await driver.Subscribe(TestDriver.Plain);
        await driver.Register();
        Assert.Equal(driver.Id, (await driver.Peer.Receive(SchedulerMessages.FrameworkRegistered)).FrameworkId);
        await driver.Launch(await driver.Offer(IsLarge), TestFramework.Command("t", "sleep 300"));
        var running = await driver.Reaches("t", ToldState.Running, acknowledges: false);
        var held = await driver.Offer();

        await driver.Subscribe(TestDriver.Plain with { Id = driver.Id });

        Assert.Equal(driver.Id, (await driver.Peer.Receive(SchedulerMessages.FrameworkReregistered)).FrameworkId);
        await driver.Peer.Receive(SchedulerMessages.RescindResourceOffer, rescind => rescind.OfferId == held.Id);
        Assert.Equal(running.Update.Uuid, (await driver.Reaches("t", ToldState.Running)).Update.Uuid);
        Assert.Equal($"master@{Cluster.Master}", running.Pid);
        await driver.DisposeAsync();
        await NoFrameworkIsLeft();
    }

    [Fact]
    public async Task A_scheduler_that_does_what_Marathon_does_runs_a_resident_task_twice_on_its_data()
    {
        var info = TestDriver.Plain with
        {
            Roles = ["idle"],
            Principal = "ada",
            Capabilities = [new(FrameworkCapabilityType.MultiRole), new(FrameworkCapabilityType.PartitionAware)],
        };
        await using var driver = new TestDriver(Cluster.Master);
        Assert.True(await driver.LogIn(GuardedCluster.Ada));
        Assert.True(Version.Parse((await driver.Register(info, suppressed: "idle")).Version!) >= new Version(1, 5, 0));

        var fake = new AskedTaskMessage(new("fake-marathon-pacemaker-task-1")) { SlaveId = new("fake-marathon-pacemaker-agent-1") };
        // The receiving silo answers each heartbeat with TASK_LOST, and the grain with TASK_UNKNOWN.
        foreach (var state in new[] { ToldState.Unknown, ToldState.Unknown, ToldState.Lost })
        {
            await driver.Call(new() { Type = SchedulerCallType.Reconcile, Reconcile = new() { Tasks = [fake] } });
            var status = (await driver.Reaches(fake.TaskId.Value, state)).Update.Status;
            Assert.Equal(
                (TaskStatusSource.Master, TaskStatusReason.Reconciliation, fake.SlaveId), (status.Source, status.Reason, status.SlaveId));
        }

        await driver.Call(new()
        {
            Type = SchedulerCallType.UpdateFramework,
            UpdateFramework =
                new(info with { Id = driver.Id, Roles = ["idle", "db"] }) { SuppressedRoles = ["idle"], OfferConstraints = new() },
        });
        var reservation = new Reservation("db", "ada") { Labels = [new("marathon_task_id", "db.1")] };
        var (compute, disk) = (Resources.Parse("cpus:0.1;mem:32").Reserve(reservation), Resources.Parse("disk:8").Reserve(reservation));
        var volume = Resources.Of(disk.Entries[0].AsVolume("db#data#1", "data", "ada"));
        await driver.Accept(
            await driver.Offer(offer => IsLarge(offer) && offer.AllocationInfo?.Role == "db"),
            OperationMessage.Of(OfferOperation.Reserve(compute + disk)), OperationMessage.Of(OfferOperation.Create(volume)));
        foreach (var (task, command) in new[] { ("db.1", "echo kept > data/file"), ("db.2", "grep kept data/file") })
        {
            var offer = await driver.Offer(it => it.Resources.Count(part => part is { Role: "db", Reservation.Labels.Length: 1 }) == 3
                && it.Resources.Any(part => part.Disk is not null));
            await driver.Launch(offer, TestFramework.Command(task, command) with { Resources = compute + volume });
            await driver.Reaches(task, ToldState.Finished);
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_refused_launch_becomes_a_task_status_frees_its_offer_and_shows_on_the_page(bool isLegacy)
    {
        await using var driver = new TestDriver(Cluster.Master, isLegacy);
        await driver.Register();

        await driver.Launch(await driver.Offer(IsLarge), TestFramework.Command("huge", new string('x', 2 << 20)));

        var refusal = await driver.Reaches("huge", isLegacy ? ToldState.Lost : ToldState.Error);
        Assert.Contains("--max_request_body", refusal.Update.Status.Message, StringComparison.Ordinal);
        Assert.Equal((null, isLegacy), (refusal.Pid, refusal.Update.Uuid is not null));
        await driver.Call(new() { Type = SchedulerCallType.Revive });
        await driver.Offer(IsLarge);
        await driver.Call(new() { Type = SchedulerCallType.Kill });
        await Cluster.Silo.Says($"framework {driver.Id}: Failed to validate scheduler::Call: Expecting 'kill' to be present");
        await Eventually.Holds("the page shows the refusal", async () =>
            (await Http.GetStringAsync($"http://{Cluster.Master}/ui/frameworks/{driver.Id}")).Contains("Failed to validate"));
    }

    [Fact]
    public async Task Only_the_driver_at_the_address_that_authenticated_can_end_its_framework()
    {
        await using var driver = new TestDriver(Cluster.Master);
        await using var other = new TestDriver(Cluster.Master);
        Assert.False(await driver.LogIn(new Credential("ada", "wrong")));
        Assert.True(await driver.LogIn(GuardedCluster.Ada));
        await driver.Register();
        other.Id = driver.Id;

        await other.Kill("t");
        Assert.Equal("Framework disconnected", await other.Error());
        Assert.True(await other.LogIn(GuardedCluster.Bob));
        await other.Subscribe(TestDriver.Plain with { Id = driver.Id }, force: true);
        Assert.Contains("another principal", await other.Error(), StringComparison.Ordinal);
        driver.Peer.Unlink();
        driver.Peer.Source = IPAddress.Parse("127.0.0.2");
        await driver.Teardown();
        await Cluster.Silo.Says($"A call came from 127.0.0.2, but the driver at {driver.Peer.Pid}");

        driver.Peer.Unlink();
        driver.Peer.Source = IPAddress.Loopback;
        await driver.Launch(await driver.Offer(IsLarge), TestFramework.Command("t", "true"));
        await driver.Reaches("t", ToldState.Finished);
    }

    [Fact]
    public async Task A_teardown_counts_although_the_end_of_the_link_overtook_it()
    {
        await using var driver = new TestDriver(Cluster.Master);
        await driver.Register(TestDriver.Plain with { FailoverTimeout = 600 });
        await driver.DisposeAsync();
        await Cluster.Silo.Says($"of framework {driver.Id} broke");

        await driver.Teardown();

        await NoFrameworkIsLeft();
    }

    [Fact, Trait("Invariant", "5 no lost word")]
    public async Task An_executor_reconnects_to_a_restarted_agent_and_reports_what_happened_meanwhile()
    {
        await using var driver = new TestDriver(Cluster.Master);
        await driver.Register(TestDriver.Plain with { Checkpoint = true });
        await driver.Launch(
            await driver.Offer(IsLarge), TestFramework.OfExecutor("orphan", Executor, ""), TestFramework.OfExecutor("long", Executor, ""));
        await driver.Reaches("orphan", ToldState.Running);
        await driver.Reaches("long", ToldState.Running);

        await Cluster.Agents[0].Kill9();
        await Cluster.RestartAgent(0, "--executor_reregistration_timeout=15secs");

        var end = (await driver.Reaches("orphan", ToldState.Finished)).Update;
        await driver.Kill("long");
        Assert.Equal(TaskStatusSource.Executor, (await driver.Reaches("long", ToldState.Killed)).Update.Status.Source);
        await driver.Call(new() { Type = SchedulerCallType.Shutdown, Shutdown = new(end.ExecutorId!.Value, end.SlaveId!.Value) });
        Assert.Equal(end.ExecutorId, (await driver.Peer.Receive(TaskMessages.ExitedExecutor)).ExecutorId);
    }

    [Fact, Trait("Invariant", "8 the masters' trouble never ends a task")]
    public async Task A_restarted_silo_takes_over_the_link_of_a_silent_driver()
    {
        await using var driver = new TestDriver(Cluster.Master, isLegacy: true);
        await using var suppressed = new TestDriver(Cluster.Master);
        await suppressed.Register(suppressed: "*");
        using var gate = new Gate(Path.Combine(Cluster.Folder, "gate"));
        await driver.Register();
        await driver.Launch(await driver.Offer(IsLarge), TestFramework.Command("t", $"{gate.Wait}; true"));
        await driver.Reaches("t", ToldState.Running);

        await Cluster.Silo.Kill9();
        gate.Open();
        await Cluster.StartSilo();

        driver.Peer.Unlink();
        await driver.Reaches("t", ToldState.Finished);
        Assert.Equal(1, driver.Peer.Counts.Where(kind => kind.Key.Contains(".Framework")).Sum(kind => kind.Value));
        suppressed.Peer.Unlink();
        await suppressed.Kill("none");
        await suppressed.Reaches("none", ToldState.Lost);
        Assert.DoesNotContain(SchedulerMessages.ResourceOffers.Name, suppressed.Peer.Counts.Keys);
    }

    [Fact]
    public async Task Messages_and_ordinary_requests_share_a_connection_in_any_order()
    {
        await using var peer = new TestPeer("sample(1)", $"master@{Cluster.Master}");
        string Post(string path) => $"POST {path} HTTP/1.1\r\nHost: localhost\r\nLibprocess-From: {peer.Pid}\r\nContent-Length: 0\r\n\r\n";
        const string Health = "GET /health HTTP/1.1\r\nHost: localhost\r\n";

        var answers = await Exchange(
            $"POST /master/PONG HTTP/1.0\r\nUser-Agent: libprocess/{peer.Pid}\r\n\r\n{Post("/master/NoSuch")}{Post("/nobody/NoSuch")}"
            + $"{Post("/master/mesos.scheduler.Call")}{Health}\r\n{Post("/master/NoSuch")}{Health}Connection: close\r\n\r\n");

        Assert.Equal(["202", "404", "400", "200", "202", "200"], answers.Split("HTTP/1.1 ")[1..].Select(answer => answer[..3]));
    }

    [Theory, InlineData("\x16\x03\x01"), InlineData("POST /master/X HTTP/1.1\r\nLibprocess-From: nonsense\r\n\r\n")]
    public async Task A_TLS_greeting_or_broken_framing_closes_the_connection(string input) => Assert.Equal("", await Exchange(input));

    internal static bool IsLarge(OfferMessage offer) => offer.Resources.Any(part => part is { Name: "cpus", Scalar.Value: >= 4 })
        && offer.Resources.Any(part => part.Name == "disk");

    private async Task<string> Exchange(string input)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(Cluster.Master));
        await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(input));
        return await new StreamReader(client.GetStream()).ReadToEndAsync();
    }

    private Task NoFrameworkIsLeft() => Eventually.Holds(
        "all frameworks have ended", async () => (await Cluster.Get("/master/state.json"))["frameworks"]!.AsArray().Count == 0);

    public sealed class Fixture : IAsyncLifetime
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mesos-test-");

        public TestCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Cluster = await TestCluster.Start(1, "--allocation_interval=100ms", $"--credentials={GuardedCluster.Write(_folder.FullName)}");

        public async ValueTask DisposeAsync()
        {
            await Cluster.DisposeAsync();
            _folder.Delete(recursive: true);
        }
    }
}
