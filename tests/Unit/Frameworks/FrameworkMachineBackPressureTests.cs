using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Frameworks;

public sealed class FrameworkMachineBackPressureTests
{
    private readonly AFramework _framework = AFramework.Subscribed().Launch("one", "two");

    private bool IsOffered => Assert.Single(_framework.Machine.Wishes(ASlave.Framework(AFramework.Id))).Active;

    [Theory, InlineData(49_999, 50_001, false), InlineData(50_000, 0, true), InlineData(0, 50_002, true)]
    public void Calls_are_taken_until_50000_events_wait_or_as_many_calls_beside_one_for_each_task(int events, int calls, bool isCrowded) =>
        Assert.Equal(isCrowded, _framework.Machine.IsCrowded(events, calls));

    [Fact]
    public void From_50000_waiting_events_it_is_offered_nothing_until_less_than_half_of_them_wait()
    {
        Assert.Equal((false, true), (_framework.Machine.Pace(49_999), IsOffered));
        Assert.Equal((true, false), (_framework.Machine.Pace(50_000), IsOffered));
        Assert.Equal((false, false), (_framework.Machine.Pace(25_000), IsOffered));
        Assert.Equal((true, true), (_framework.Machine.Pace(24_999), IsOffered));
    }

    [Fact]
    public void Updates_that_are_read_and_not_acknowledged_count_as_well()
    {
        _framework.Report([.. Enumerable.Range(1, 50_000).Select(uuid => new SlaveFact.TaskUpdated(AFramework.Update("one", TaskState.Running, uuid)))]);

        Assert.Equal((true, false), (_framework.Machine.Pace(0), IsOffered));
        Assert.Empty(_framework.Told("one", TaskState.Running, 1).Updates);
    }

    [Fact]
    public void An_acknowledgement_covers_the_earlier_updates_of_its_task_alone()
    {
        _framework.Report(Running("two", 1), Running("one", 2), Running("one", 3), Running("one", 4), Running("one", 5)).Acknowledge("one", 4);
        Assert.Equal([ASlave.Uuid(1), ASlave.Uuid(5)], ToldAtASubscription());

        _framework.Told("one", TaskState.Finished, 6).Acknowledge("one", 6);
        Assert.Equal([ASlave.Uuid(1)], ToldAtASubscription());
    }

    [Fact, Trait("Invariant", "5 no lost word")]
    public void A_retry_that_crossed_its_acknowledgement_covers_no_newer_update()
    {
        _framework.Report(Running("one", 1), Running("one", 2)).Acknowledge("one", 1).Report(Running("one", 1)).Acknowledge("one", 1);

        Assert.Equal([ASlave.Uuid(2)], ToldAtASubscription());
        Assert.Equal(ASlave.Uuid(2), Assert.Single(_framework.Report(Running("one", 2)).Updates).Uuid);
    }

    [Theory, InlineData(TaskState.Running), InlineData(TaskState.Finished), Trait("Invariant", "5 no lost word")]
    public void An_agents_retry_reminds_the_scheduler_of_the_newest_update_of_the_task(TaskState newest)
    {
        _framework.Report(Running("one", 1)).Told("one", newest, 2);

        Assert.Equal(ASlave.Uuid(2), Assert.Single(_framework.Report(Running("one", 1)).Updates).Uuid);
    }

    /// <summary>The higher its number, the later it was made.</summary>
    private static SlaveFact.TaskUpdated Running(string task, int number)
    {
        var update = AFramework.Update(task, TaskState.Running, number);
        return new(update with { Status = update.Status with { Timestamp = AFramework.Now + number } });
    }

    private IEnumerable<Guid> ToldAtASubscription() => _framework.Subscribe().Updates.Select(update => update.Uuid);
}
