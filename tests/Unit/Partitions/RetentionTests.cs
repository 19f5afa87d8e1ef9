using MesosOrleans.Flags;
using MesosOrleans.Partitions;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Silo.Backup;
using MesosOrleans.Silo.ReplicatedLog;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Partitions;

public sealed class RetentionTests
{
    [Fact]
    public void Only_the_end_of_the_same_outage_changes_the_record_of_an_unreachable_slave()
    {
        var outage = RetentionRules.TimeOut(SlaveRetention.None, new() { HasReservations = true }, false, At(2));
        Assert.Same(outage, RetentionRules.TimeOut(outage, SlaveRetention.None, false, At(3)));
        Assert.Same(outage, RetentionRules.Update(outage, SlaveRetention.None, null));
        Assert.Same(outage, RetentionRules.Update(outage, SlaveRetention.None, At(1)));
        Assert.True(RetentionRules.Update(outage, SlaveRetention.None, At(2)).IsEmpty);
    }

    [Theory]
    [InlineData("deactivated", "S-0", true)]
    [InlineData("cordon", "host", true)]
    [InlineData("scheduled-machine", "host/", true)]
    [InlineData("cordon", "other", false)]
    public void An_empty_slave_is_kept_while_it_is_out_of_service(string kind, string key, bool isKept)
    {
        var isOut = RetentionRules.IsOutOfService(RecordTable.Empty.With([new(kind, key, 1, [])]), ASlave.Info());
        Assert.Equal(isKept, RetentionRules.TimeOut(SlaveRetention.None, null, isOut, At(0)).UnreachableSince is not null);
    }

    [Theory, InlineData(4, 10, ""), InlineData(1, 10, "123"), InlineData(4, 7, "12"), InlineData(0, 10, "1234")]
    public void Pruning_takes_the_oldest_by_count_and_by_age(int count, int age, string expected)
    {
        var unreachable = "3142".ToDictionary(digit => new SlaveId($"{digit}"), digit => At(digit - '0'));
        var settings = new PartitionSettings { MaxCount = count, MaxAge = TimeSpan.FromSeconds(age) };
        Assert.Equal(expected, string.Concat(RetentionRules.ToPrune(unreachable, settings, At(10))));
    }

    [Theory, InlineData(100, 100), InlineData(1000, 10), InlineData(5000, 2)]
    public void A_queue_that_is_served_each_second_keeps_its_rate(int intervalMs, int inTenSeconds)
    {
        var (queue, removed) = (new RemovalQueue(TimeSpan.FromMilliseconds(intervalMs)), 0);
        for (var i = 0; i < 200; i++)
            queue.Enqueue(new SlaveId($"{i}"));
        for (var second = 0; second < 10; second++)
        {
            while (queue.TryDequeue(At(second), out _))
                removed++;
        }

        Assert.Equal(inTenSeconds, removed);
    }

    [Fact]
    public void A_slave_waits_once_and_passes_its_permit_on_if_it_is_back()
    {
        var queue = new RemovalQueue(TimeSpan.FromHours(1));
        Assert.Equal([true, false, true], "aab".Select(name => queue.Enqueue(new SlaveId($"{name}"))).ToList());
        Assert.True(queue.TryDequeue(At(0), out _));
        Assert.False(queue.TryDequeue(At(1), out _));
        queue.ReturnPermit();
        Assert.True(queue.TryDequeue(At(1), out var next));
        Assert.Equal("b", next.Value);
    }

    [Theory, InlineData("5"), InlineData("0/1mins"), InlineData("-1/1mins"), InlineData("1/0secs"), InlineData("1/min")]
    public void A_bad_rate_is_refused_with_an_example(string rate)
    {
        var error = Record.Exception(() => SiloFlags.Set.Parse(["--work_dir=/w", $"--agent_removal_rate_limit={rate}"]));
        Assert.Matches($"removal_rate_limit.*'{rate}'.*100/1mins", error?.Message);
    }

    [Fact]
    public void A_restore_forgets_outages_but_not_what_the_slaves_hold()
    {
        var (draft, codec) = (new RegistryDraft(Registry.Empty), OfflineRegistry.Records);
        draft.Write([.. codec.Put(draft.Records, RecordKinds.Retention, new() { HasReservations = true, UnreachableSince = At(1) }, "a")]);
        var restored = codec.Get(RestoreCommand.Prepare(draft.ToRegistry()).Records, RecordKinds.Retention, "a");
        Assert.True(restored is { HasReservations: true, UnreachableSince: null });
    }

    [Fact]
    public void A_restore_keeps_a_DOWN_machine_scheduled_but_lets_its_agents_register()
    {
        var (draft, codec, kind) = (new RegistryDraft(Registry.Empty), OfflineRegistry.Records, RecordKinds.ScheduledMachine);
        draft.Write([.. codec.Put(draft.Records, kind, new(new() { Hostname = "a" }, new(new(1)), 0, 0, IsDown: true), "a/")]);
        Assert.False(codec.Get(RestoreCommand.Prepare(draft.ToRegistry()).Records, kind, "a/")!.IsDown);
    }

    private static DateTimeOffset At(int seconds) => DateTimeOffset.UnixEpoch.AddSeconds(seconds);
}
