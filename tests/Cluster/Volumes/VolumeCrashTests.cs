using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Tests.Support.TestFramework;

namespace MesosOrleans.Tests.Cluster.Volumes;

/// <summary>Kills real agents and silos. strace sends SIGKILL when the agent enters a chosen system call on a chosen path.</summary>
[Trait("Invariant", "9 the last copy stays")]
public sealed class VolumeCrashTests(VolumeCluster shared) : IClassFixture<VolumeCluster>
{
    private const string Meta = "meta/resources", Draft = Meta + "/resources.state~new", Role = "volumes/roles/db", Own = Role + "/ID";
    private const int Files = 20;

    private static readonly Resource Disk = Resource.Scalar("disk", 1_000, "db");

    private TestCluster Cluster => shared.Cluster;

    [Theory, Trait("Category", "Long")]
    [InlineData("mkdir", Own, false)]
    [InlineData("fsync", Role, false)]
    [InlineData("write", Draft, false)]
    [InlineData("fsync", Draft, false)]
    [InlineData("rename", Draft, false)]
    [InlineData("fsync", Meta, true)]
    public Task An_agent_that_is_killed_during_CREATE_has_the_volume_or_has_not(string call, string path, bool isApplied) =>
        Crash(OperationType.Create, call, path, 1, isApplied);

    [Theory, Trait("Category", "Long")]
    [InlineData("write", Draft, false)]
    [InlineData("fsync", Draft, false)]
    [InlineData("rename", Draft, false)]
    [InlineData("fsync", Meta, true)]
    [InlineData("unlink", Own, true)]
    [InlineData("fsync", Own, true)]
    [InlineData("rmdir", Own, true)]
    [InlineData("fsync", Role, true)]
    public Task An_agent_that_is_killed_during_DESTROY_keeps_all_of_the_data_or_none(string call, string path, bool isApplied) =>
        Crash(OperationType.Destroy, call, path, 1, isApplied);

    [Fact]
    [Trait("Promise", "volumes survive crashes")]
    public Task A_half_deleted_volume_is_never_offered() => Crash(OperationType.Destroy, "unlink", Own, Files / 2, isApplied: true);

    [Fact]
    [Trait("Promise", "volumes survive crashes")]
    public async Task A_volume_stays_in_its_task_over_a_restart_and_outlives_a_reboot_and_a_new_slave_ID()
    {
        await using var own = new VolumeCluster();
        await own.InitializeAsync();
        using var gate = new Gate(own.Cluster.Folder + "/gate");
        var volume = Disk.AsVolume("v", "data");
        await using (var owner = await Subscribe(own.Cluster.Master, VolumeCluster.Owner))
        {
            await owner.Create(volume);
            await owner.RunOn(volume, Command("write", $"{gate.Wait}; echo kept > data/rows"), TaskState.Running);
            await Restart(_ => { });
            gate.Open();
            Assert.Equal(TaskState.Finished, (await owner.Reaches("write", TaskState.Finished)).State);
        }

        await Restart(meta => File.WriteAllText(meta + "/boot_id", "another boot"));
        var before = await Read();
        await Restart(meta => Directory.Delete(meta + "/slaves", recursive: true));
        Assert.NotEqual(before, await Read(before));

        async Task Restart(Action<string> change)
        {
            await own.Cluster.Agents[0].Kill9();
            change(own.Cluster.Folder + "/agent-0/meta");
            await own.Cluster.RestartAgent(0, VolumeCluster.AgentFlags);
        }

        async Task<SlaveId> Read(SlaveId? dead = null)
        {
            await using var reader = await Subscribe(own.Cluster.Master, VolumeCluster.Owner);
            var offer = await reader.Offer(one => one.SlaveId != dead && one.Resources.Contains(Resources.Of(volume)));
            var task = Command("read", "grep kept data/rows");
            reader.Scheduler.Accept(offer, [task with { SlaveId = offer.SlaveId, Resources = task.Resources + Resources.Of(volume) }]);
            Assert.Equal(TaskState.Finished, (await reader.Reaches("read", TaskState.Finished)).State);
            return offer.SlaveId;
        }
    }

    [Fact, Trait("Category", "Long")]
    public async Task Killing_all_silos_during_a_DESTROY_loses_no_volume_and_offers_no_half_deleted_disk()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "mounting needs root");
        await using var silos = await TestSilos.Start(2, 1, "--allocation_interval=50ms");
        var disk = Resource.Scalar("disk", 1_000).Reserve(new Reservation("db"));
        var (kept, doomed) = (disk.AsVolume("kept", "data"), disk.AsVolume("doomed", "data"));
        await using var owner = await Subscribe(silos.Masters, VolumeCluster.Owner with { FailoverTimeout = 600 });
        await owner.Apply(
            Resources.Parse("disk:2"), OfferOperation.Reserve(Resources.Of(disk, disk)), OfferOperation.Create(kept, doomed));
        await owner.RunOn(kept, Command("write", "echo kept > data/rows"));
        var home = $"{(await silos.GetOf(silos.Agents[0], "/state"))["flags"]!["work_dir"]}/{Role}/doomed";

        // The agent does not delete a mount point, so the DESTROY stays half done.
        using (new SmallDisk(home + "/busy"))
        {
            owner.Scheduler.AcceptOperations([await owner.OfferWith(Resources.Of(doomed))], [OfferOperation.Destroy(doomed)], Filters.None);
            await silos.Agents[0].Says("cannot be erased yet");
            await Task.WhenAll(silos.Silos.Select(silo => silo.Kill9()));
            var seen = owner.Events.Count;
            await silos.StartThoseThatEnded();
            await owner.Until("a new subscription", () => owner.Events.Skip(seen).OfType<SchedulerEvent.Subscribed>().Any());

            Assert.Equal(TaskState.Finished, (await owner.RunOn(kept, Command("read", "grep kept data/rows"))).State);
            Assert.All(OffersAfter(owner, seen), offered => Assert.True(Resources.Of(kept).Contains(offered.Reserved), $"{offered}"));
        }

        await owner.OfferWith(Resources.Of(disk));
        Assert.False(Directory.Exists(home));
    }

    private static IEnumerable<Resources> OffersAfter(TestFramework framework, int events) =>
        framework.Events.Skip(events).OfType<SchedulerEvent.OffersMade>().SelectMany(made => made.Offers).Select(offer => offer.Resources);

    private async Task Crash(OperationType type, string call, string path, int nth, bool isApplied)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess && File.Exists("/usr/bin/strace"), "needs root and strace");
        var (id, destroys) = (Guid.NewGuid().ToString("N"), type == OperationType.Destroy);
        var (volume, bystander) = (Disk.AsVolume(id, "data"), Disk.AsVolume(id + "-other", "data"));
        await using var owner = await Subscribe(Cluster.Master, VolumeCluster.Owner);
        await Fill(owner, bystander);
        if (destroys) await Fill(owner, volume);
        var offer = await owner.OfferWith(Resources.Of(destroys ? volume : Disk));

        await using var strace = await KillAt(call, path.Replace("ID", id, StringComparison.Ordinal), nth);
        var seen = owner.Events.Count;
        var outcome = owner.Scheduler.Apply(offer, destroys ? OfferOperation.Destroy(volume) : OfferOperation.Create(volume));
        Assert.Equal(128 + 9, await Cluster.Agents[0].Exit());
        if (nth > 1) Assert.InRange(Directory.GetFiles(shared.Home(id)).Length, 1, Files - 1);
        await Cluster.RestartAgent(0, VolumeCluster.AgentFlags);

        Assert.Equal(isApplied ? OperationState.Finished : OperationState.Dropped, Assert.Single(await outcome).State);
        owner.Scheduler.Revive();
        await Holds(bystander, Files);
        if (isApplied != destroys) await Holds(volume, destroys ? Files : 0);
        else Assert.DoesNotContain(OffersAfter(owner, seen), offered => offered.Contains(Resources.Of(volume)));
        if (isApplied && destroys) Assert.False(Directory.Exists(shared.Home(id)));

        async Task Holds(Resource one, int files)
        {
            var end = await owner.RunOn(one, Command(Guid.NewGuid().ToString(), $"cd data && [ $(ls | wc -l) = {files} ]"));
            Assert.True(end.State == TaskState.Finished, end.Message);
        }
    }

    private async Task Fill(TestFramework owner, Resource volume)
    {
        await owner.Create(volume);
        for (var i = 0; i < Files; i++) await File.WriteAllTextAsync(shared.Home($"{volume.Disk!.Persistence!.Id}/{i}"), "row");
    }

    private async Task<TestProgram> KillAt(string call, string path, int nth)
    {
        // An acknowledgement writes the record too, and must not be the write that is hit.
        using var http = new HttpClient();
        var agent = await Cluster.Agents[0].Line("agent ready: ");
        await Eventually.Holds("the agent has no operations", async () =>
        {
            using var question = new StringContent("""{"type":"GET_OPERATIONS"}""", null, "application/json");
            using var answer = await http.PostAsync(agent + "/api/v1", question);
            return !(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync()).Contains("OPERATION_", StringComparison.Ordinal);
        });
        var strace = TestProgram.StartCommand(
        [
            "strace", "-f", "-p", $"{Cluster.Agents[0].Pid}", "-P", $"{Cluster.Folder}/agent-0/{path}", "-e", $"trace=/^{call}",
            "-e", $"inject=/^{call}:signal=KILL:when={nth}",
        ]);
        await strace.Says("attached");
        return strace;
    }
}
