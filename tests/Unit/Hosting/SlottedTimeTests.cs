using CsCheck;
using MesosOrleans.Silo;
using MesosOrleans.Tests.Unit.Sessions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Hosting;

public sealed class SlottedTimeTests
{
    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan, Second = TimeSpan.FromSeconds(1), Millisecond = TimeSpan.FromMilliseconds(1);

    private readonly CountingTime _exact = new();
    private readonly Queue<IThreadPoolWorkItem> _due = new();
    private readonly SlottedTime _time;

    public SlottedTimeTests() => _time = new SlottedTime(_exact, _due.Enqueue);

    [Fact]
    public void Each_timer_rings_once_never_early_and_late_by_an_eighth_or_16_ms_at_most() => Gen.Int[0, 400].Array[1, 100].Sample(waits =>
    {
        var exact = new FakeTimeProvider();
        var time = new SlottedTime(exact, timer => timer.Execute());
        var rung = new List<(int Wait, double After)>();
        for (var ms = 0; ms < 520; ms++, exact.Advance(Millisecond))
        {
            if (ms < waits.Length)
            {
                var (wait, begin) = (waits[ms], time.GetTimestamp());
                time.CreateTimer(_ => rung.Add((wait, time.GetElapsedTime(begin).TotalMilliseconds)), null, wait * Millisecond, Never);
            }
        }

        Assert.Equal(waits.Order(), rung.Select(ring => ring.Wait).Order());
        Assert.All(rung, ring => Assert.InRange(ring.After, ring.Wait, ring.Wait + Math.Min(ring.Wait / 8, 16)));
    });

    [Fact]
    public void Timers_within_one_second_share_some_sixty_of_the_system()
    {
        for (var i = 0; i < 1000; i++)
        {
            _time.CreateTimer(_ => { }, null, Second + (i * Millisecond), Never);
        }

        Assert.Equal(63, _exact.Made);
    }

    [Fact]
    public void A_timer_that_is_put_off_or_stopped_leaves_its_neighbour_alone()
    {
        var rung = "";
        var timers = "abc".Select(name => _time.CreateTimer(_ => rung += name, null, Second, Never)).ToArray();
        timers[0].Change(3 * Second, Never);
        timers[1].Change(Never, Second);

        Pass(2 * Second);
        Assert.Equal("c", rung);
        Pass(2 * Second);
        Assert.Equal("ca", rung);
    }

    [Fact]
    public void A_timer_with_a_period_rings_until_it_is_disposed_even_if_it_is_due_by_then()
    {
        var rings = 0;
        var timer = _time.CreateTimer(_ => rings++, null, 2 * Second, 2 * Second);
        Pass(2 * Second);
        Pass(2 * Second);
        _exact.Advance(2 * Second);

        timer.Dispose();

        Assert.False(timer.Change(Second, Never));
        Pass(4 * Second);
        Assert.Equal(2, rings);
    }

    [Fact]
    public void A_timer_with_a_period_keeps_its_beat() => Gen.Int[1, 300].Sample(period =>
    {
        var exact = new FakeTimeProvider();
        var (time, begin, rung) = (new SlottedTime(exact, timer => timer.Execute()), exact.GetTimestamp(), new List<double>());
        time.CreateTimer(_ => rung.Add(exact.GetElapsedTime(begin).TotalMilliseconds), null, period * Millisecond, period * Millisecond);

        while (rung.Count < 20)
        {
            exact.Advance(Millisecond);
        }

        Assert.All(rung, (after, i) => Assert.InRange(after - ((i + 1) * period), 0, Math.Min(period / 8, 16)));
    });

    [Fact]
    public void After_a_stall_it_rings_once_and_then_on_its_former_beat()
    {
        var rings = 0;
        _time.CreateTimer(_ => rings++, null, Second, Second);

        Pass(3500 * Millisecond);
        Pass(499 * Millisecond);
        Assert.Equal(1, rings);
        Pass(17 * Millisecond);
        Assert.Equal(2, rings);
    }

    [Fact]
    public async Task Disposing_waits_for_a_callback_that_runs()
    {
        var (timer, disposing, endedEarly) = (default(ITimer), Task.CompletedTask, true);
        timer = _time.CreateTimer(_ => endedEarly = (disposing = timer!.DisposeAsync().AsTask()).IsCompleted, null, Second, Never);

        Pass(2 * Second);

        Assert.False(endedEarly);
        await disposing.Soon();
    }

    [Fact]
    public void Each_callback_has_the_context_in_which_its_timer_was_made()
    {
        var (caller, seen) = (new AsyncLocal<char>(), "");
        foreach (var name in "ab")
        {
            caller.Value = name;
            _time.CreateTimer(_ => seen += caller.Value, null, Second, Never);
        }

        Pass(2 * Second);

        Assert.Equal("ab", seen);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(50)]
    public void A_wait_that_no_timer_of_the_system_takes_is_refused(int days) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => _time.CreateTimer(_ => { }, null, TimeSpan.FromDays(days), Never));

    private void Pass(TimeSpan span)
    {
        _exact.Advance(span);
        while (_due.TryDequeue(out var timer))
        {
            timer.Execute();
        }
    }

    private sealed class CountingTime : FakeTimeProvider
    {
        public int Made { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Made++;
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
