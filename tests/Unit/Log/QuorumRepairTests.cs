using System.Text;
using MesosOrleans.Log;
using MesosOrleans.Storage;
using Xunit;

namespace MesosOrleans.Tests.Unit.Log;

/// <summary>A log that has no quorum because its replicas moved or were restored.</summary>
[Trait("Invariant", "9 the last copy stays")]
public sealed class QuorumRepairTests
{
    [Theory, InlineData(1, 1), InlineData(2, 1), InlineData(3, 2), InlineData(3, 3)]
    public async Task Replicas_that_move_under_a_living_coordinator_keep_their_entries_and_resume(int count, int moved)
    {
        var replicas = PlannedReplica.Many(count);
        await Append(Silo(replicas), "a");
        await using var living = PlannedReplica.Coordinator(replicas);
        await living.Elect(default);
        foreach (var replica in replicas[..moved])
            await replica.Move();

        await living.Tend(default);

        Assert.Equal(["a"], await Append(Silo(replicas), "b"));
        await Assert.ThrowsAsync<DemotedException>(() => living.Confirm(default));
    }

    [Theory, InlineData(1, true), InlineData(1, false), InlineData(3, true), InlineData(3, false)]
    public async Task A_loss_that_one_silo_has_witnessed_stops_all_silos_until_it_is_accepted(int count, bool moved)
    {
        var replicas = PlannedReplica.Many(count);
        var witness = Silo(replicas);
        await Append(witness, "a");
        var backups = await Task.WhenAll(replicas.Select(replica => replica.Backup()));
        await Append(witness, "lost");
        await Task.WhenAll(backups.Select(restore => restore(moved)));

        await NeedsOperator(witness);
        await NeedsOperator(Silo(replicas));
        await Silo(replicas).Accept(false, default);

        Assert.Equal(["a"], await Append(witness, "b"));
    }

    [Fact]
    public async Task An_accept_that_is_interrupted_at_any_step_loses_nothing_of_the_newest_backup()
    {
        for (var steps = 0; steps < 6; steps++)
        {
            var replicas = PlannedReplica.Many(3);
            var backups = new List<Func<bool, Task>>();
            foreach (var replica in replicas)
            {
                await Append(Silo(replicas), $"{backups.Count}");
                backups.Add(await replica.Backup());
            }

            await Task.WhenAll(backups.Select(restore => restore(true)));
            var left = steps;
            replicas[0].Loses = _ => left-- <= 0;
            await Assert.ThrowsAsync<TimeoutException>(() => Silo(replicas).Accept(false, default));
            replicas[0].Loses = _ => false;
            await Silo(replicas).Accept(false, default);

            replicas[2].Down = true;
            Assert.Equal(["0", "1", "2"], await Append(Silo(replicas), "3"));
        }
    }

    [Fact]
    public async Task A_skipped_replica_does_not_bring_its_own_history_back()
    {
        var replicas = PlannedReplica.Many(3);
        await Append(Silo(replicas), "a");
        var backups = await Task.WhenAll(replicas[1..].Select(replica => replica.Backup()));
        await Append(Silo(replicas), "lost");
        await Task.WhenAll(backups.Select(restore => restore(true)));
        replicas[0].Down = true;
        await NeedsOperator(Silo(replicas));
        await Assert.ThrowsAsync<StoreException>(() => Silo(replicas).Accept(false, default));

        await Silo(replicas).Accept(true, default);
        await Append(Silo(replicas), "b");
        replicas[0].Down = false;

        Assert.Equal(["a", "b"], await Append(Silo(replicas), "c"));
    }

    [Fact]
    public async Task One_copy_fills_empty_replicas_but_no_copy_is_refused()
    {
        var replicas = PlannedReplica.Many(3);
        await Append(Silo(replicas), "a");
        Array.ForEach(replicas[..2], replica => replica.Wipe());
        await Silo(replicas).Accept(false, default);
        replicas[2].Wipe();
        Assert.Equal(["a"], await Append(Silo(replicas), "b"));

        Array.ForEach(replicas, replica => replica.Wipe());
        await Assert.ThrowsAsync<StoreException>(() => Silo(replicas).Accept(false, default));
    }

    [Fact]
    public async Task A_late_learn_from_before_an_accepted_loss_is_refused()
    {
        var replica = PlannedReplica.Many(1)[0];
        var before = await replica.Describe(default);
        await Silo([replica]).Accept(false, default);
        var late = new LearnRequest(before.Ensemble.Log, 1, 1, [new LogAction.Nop()], before.Known);
        Assert.IsType<LogReply.WrongIncarnation>(await replica.Ask(late, default));
    }

    [Theory, InlineData(0, "different entries at position 0"), InlineData(2, "No replica holds position 1")]
    public void Copies_that_do_not_form_one_log_are_refused(int position, string reason)
    {
        PositionRow[] rows = [new(0, 1, 1, new LogAction.Nop(), true), new(position, 2, 2, new LogAction.Append(new byte[1]), true)];
        Assert.Contains(reason, Assert.Throws<LogDivergedException>(() => MergedLog.Of(0, rows)).Message, StringComparison.Ordinal);
    }

    private static async Task NeedsOperator(LogDirectory silo) => Assert.Contains(
        "mesos log accept", (await Assert.ThrowsAsync<NoQuorumException>(() => silo.Find(default))).Message, StringComparison.Ordinal);

    private static LogDirectory Silo(PlannedReplica[] replicas) =>
        new([.. replicas.Select(replica => replica.Name)], name => replicas.Single(replica => replica.Name == name))
        {
            Options = new() { ObjectionPeriod = TimeSpan.Zero },
        };

    /// <summary>Elects a coordinator and appends. Returns the entries that the election found.</summary>
    private static async Task<List<string>> Append(LogDirectory silo, string text)
    {
        var log = await silo.Find(default);
        await using var coordinator = new Coordinator(log.Ensemble, log.Replicas, Guid.NewGuid, TimeProvider.System);
        var found = (await coordinator.Elect(default)).Entries.Select(entry => entry.Action).OfType<LogAction.Append>();
        await coordinator.Append([Encoding.UTF8.GetBytes(text)], default);
        await coordinator.Settled();
        return [.. found.Select(append => Encoding.UTF8.GetString(append.Data.Span))];
    }
}
