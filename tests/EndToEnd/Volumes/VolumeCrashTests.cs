using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Volumes.VolumeCluster;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

/// <summary>Whatever ends at whichever step, the copy runs on exactly one volume afterwards, and that volume is whole.</summary>
public sealed class VolumeCrashTests : IClassFixture<VolumeCluster>
{
    /// <summary>The helpers of a move have the numbers 1 to 4, of which 2 and 4 send. A restore chooses with 1, and fills with 2.</summary>
    private const string Live = "2", Final = "4", Restoring = "2", Stopping = "stop";

    private readonly VolumeCluster _cluster;

    public VolumeCrashTests(VolumeCluster cluster)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        _cluster = cluster;
    }

    [Fact, Trait("Invariant", "9")]
    public async Task A_move_loses_no_write_whatever_crashes_at_each_step()
    {
        await StartWriter("mover");
        foreach (var (gate, victim) in Matrix(Live, Stopping, Final))
        {
            var before = await _cluster.Copy("mover");
            var outcome = await Interrupt("move", "mover", before.Host, gate, victim);

            var after = await AssertWhole("mover");
            Assert.True(IsSuccess(outcome) == (after.Host != before.Host), $"{gate} {victim}: {outcome}");
            Assert.True(victim != "silo" || IsSuccess(outcome), $"{gate} {victim}: {outcome}");
            AssertNoWriteLost("mover", after.Directory);
        }
    }

    [Fact]
    public async Task A_restore_switches_only_to_a_whole_volume_whatever_crashes_at_each_step()
    {
        await StartWriter("restored", _cluster.Backup("restored", "stop: false"));
        await _cluster.Ada("volumes backup restored#0");
        foreach (var (gate, victim) in Matrix(Restoring, Stopping))
        {
            var before = await _cluster.Copy("restored");
            await _cluster.Shell($"touch '{before.Directory}/since-backup'");
            var outcome = await Interrupt("restore", "restored", before.Host, gate, victim);

            // A restore needs no stream, so its helper outlives its agent.
            Assert.True(IsSuccess(outcome), $"{gate} {victim}: {outcome}");
            Assert.False(File.Exists($"{(await AssertWhole("restored")).Directory}/since-backup"));
            Assert.True(File.Exists($"{before.Directory}/since-backup"));
        }
    }

    [Fact]
    public async Task A_full_disk_fails_the_operation_and_a_restored_cluster_never_returns_to_a_stale_volume()
    {
        await StartWriter("big", _cluster.Backup("big", "stop: false"));
        await _cluster.Ada("volumes backup big#0");
        await _cluster.Mesos.Run("backup --work_dir=silo before-the-move");
        var old = await _cluster.Copy("big");
        using (new SmallDisk($"{_cluster.Mesos.Folder}/{C}/volumes/roles"))
        {
            await _cluster.StartAgent(C);
            await _cluster.Mesos.Refused("No space left on device", $"volumes move big#0 {C}", "ada");
            await Eventually.Holds("the half-filled volume is gone", () => _cluster.VolumesOn(C, "big") is []);
            await _cluster.Mesos.Refused("no space left on device", $"volumes restore big#0 {C}", "ada");
            await Eventually.Holds("the half-filled volume is gone", () => _cluster.VolumesOn(C, "big") is []);
            Assert.Equal(old, await AssertWhole("big"));
        }

        await _cluster.Ada($"volumes move big#0 {C}");
        var moved = await AssertWhole("big");
        await Eventually.Holds("the old volume is marked", () => Directory.Exists(old.Directory.Replace("#0", "#replaced")));

        // The backup knows neither the move nor its target, which is away.
        await _cluster.Silo.Kill9();
        await Operator.Stop(_cluster.Agent(C));
        await _cluster.Shell("mkdir lost; find silo -mindepth 1 -maxdepth 1 ! -name security -exec mv -t lost {} +");
        await _cluster.Mesos.Run("restore before-the-move --work_dir=silo");
        await _cluster.StartSilo();
        await Eventually.Holds("the copy waits for its newer volume", async () =>
            (await _cluster.Mesos.Try("service status big")).Printed.Contains("was replaced after", StringComparison.Ordinal));

        await _cluster.StartAgent(C);
        Assert.Equal(moved.Directory, (await AssertWhole("big")).Directory);
        AssertNoWriteLost("big", moved.Directory);
        await _cluster.Ada($"volumes move big#0 {A}");
        await _cluster.Mesos.Run($"drain {C} --yes");
    }

    private static bool IsSuccess(JsonNode outcome) => (string?)outcome["state"] == "succeeded";

    private static IEnumerable<(string Gate, string Victim)> Matrix(params string[] gates) =>
        gates.SelectMany(gate => new[] { (gate, "source"), (gate, "target"), (gate, "silo") });

    /// <summary>The copy counts in its volume, and acknowledges each number outside.</summary>
    private async Task StartWriter(string name, string fields = "")
    {
        var script = $"""
            trap '{_cluster.WaitAt(Stopping)}; exit' TERM
            [ -e data/sums ] || (cd data; head -c 6M /dev/urandom > blob; : > count; sha256sum blob > sums)
            n=$(tail -n 1 data/count)
            while :; do n=$((n + 1)); echo $n >> data/count; echo $n >> {_cluster.Shared}/acknowledged-{name}; sleep 0.02; done
            """;
        await _cluster.Ada("service run -", Service(name, script, $"taskKillGracePeriodSeconds: 600, {fields}"));
        await AssertWhole(name);
    }

    private async Task<JsonNode> Interrupt(string verb, string service, string source, string gate, string victim)
    {
        _cluster.Hold(gate);
        await _cluster.Ada($"volumes {verb} {service}#0 {OtherThan(source)} --no-wait");
        await _cluster.Reached(gate);
        var host = victim == "source" ? source : OtherThan(source);
        await (victim == "silo" ? _cluster.Silo : _cluster.Agent(host)).Kill9();
        _cluster.Release(gate);
        await (victim == "silo" ? _cluster.StartSilo() : _cluster.StartAgent(host));
        return await _cluster.Outcome(service);
    }

    private async Task<(string Host, string Directory, string Task)> AssertWhole(string service)
    {
        var copy = await _cluster.Copy(service);
        var count = new FileInfo($"{copy.Directory}/count");
        var length = count.Exists ? count.Length : 0;
        await Eventually.Holds("the copy writes", () => new FileInfo(count.FullName) is { Exists: true } now && now.Length > length);
        await _cluster.Shell($"cd '{copy.Directory}'; sha256sum -c sums");
        return copy;
    }

    /// <summary>A copy on a stale volume, or a second copy, would acknowledge a number twice.</summary>
    private void AssertNoWriteLost(string service, string volume)
    {
        var acknowledged = File.ReadAllLines($"{_cluster.Shared}/acknowledged-{service}");
        Assert.Equal(acknowledged.Distinct(), acknowledged);
        Assert.Empty(acknowledged.Except(File.ReadAllLines($"{volume}/count")));
    }
}
