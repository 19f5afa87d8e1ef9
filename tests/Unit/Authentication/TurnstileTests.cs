using System.Threading.Channels;
using MesosOrleans.Authentication;
using MesosOrleans.Tests.Unit.Sessions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authentication;

public sealed class TurnstileTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly Channel<bool> _looks = Channel.CreateBounded<bool>(1);
    private readonly Turnstile _turnstile;
    private volatile int _pending = Turnstile.PendingMax + 1;
    private int _count;

    public TurnstileTests() => _turnstile = new Turnstile(Pending, _time);

    public void Dispose() => _pending = 0;

    [Fact]
    public void Nothing_waits_at_a_silo_that_keeps_up()
    {
        _pending = Turnstile.PendingMax;
        Assert.True(_turnstile.Pass().IsCompleted);
    }

    [Fact]
    public async Task Connections_wait_until_the_silo_has_caught_up_and_go_on_in_their_order()
    {
        var (first, second) = (_turnstile.Pass(), _turnstile.Pass());
        await LooksAgainAndAgain();
        Assert.False(first.IsCompleted || second.IsCompleted);

        _pending = 0;
        await _turnstile.Pass().Soon();

        Assert.True(first.IsCompleted && second.IsCompleted);
    }

    [Theory]
    [InlineData(new[] { 900, 800, 700, 600, 500 }, 0)]
    [InlineData(new[] { 900, 800, 800, 800, 700, 500 }, 2)]
    public async Task Who_waits_rests_whenever_the_work_has_not_moved_since_the_last_look(int[] looks, int expected)
    {
        var (pending, rests) = (new Queue<int>(looks), 0);

        await new Turnstile(() => pending.Dequeue(), _time) { Rest = () => Task.FromResult(rests++) }.Pass().Soon();

        Assert.Equal((0, expected), (pending.Count, rests));
    }

    [Fact]
    public async Task It_is_jammed_once_none_has_gone_on_at_once_for_a_while_and_no_longer_when_the_silo_has_caught_up()
    {
        var waiting = _turnstile.Pass();
        _time.Advance(Turnstile.JamAfter - TimeSpan.FromMilliseconds(1));
        Assert.False(_turnstile.IsJammed);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(_turnstile.IsJammed);
        var end = _turnstile.JamEnd();
        await LooksAgainAndAgain();
        Assert.False(end.IsCompleted);

        _pending = 0;
        await Task.WhenAll(waiting, end).Soon();
        Assert.False(_turnstile.IsJammed);

        await _turnstile.Pass();
        _pending = Turnstile.PendingMax + 1;
        _ = _turnstile.Pass();
        Assert.False(_turnstile.IsJammed);
    }

    [Theory, InlineData(-1, true), InlineData(0, false)]
    public async Task A_jam_is_over_when_nobody_has_come_for_as_long_as_it_takes_to_begin(int milliseconds, bool isJammed)
    {
        var waiting = _turnstile.Pass();
        _time.Advance(Turnstile.JamAfter);
        _pending = 0;
        await waiting.Soon();

        _time.Advance(Turnstile.JamAfter + TimeSpan.FromMilliseconds(milliseconds));
        _pending = Turnstile.PendingMax + 1;
        _ = _turnstile.Pass();

        Assert.Equal(isJammed, _turnstile.IsJammed);
    }

    [Fact]
    public async Task A_jam_that_goes_on_is_not_waited_out()
    {
        _ = _turnstile.Pass();
        _time.Advance(Turnstile.JamAfter);
        var end = _turnstile.JamEnd();
        _time.Advance(Turnstile.WaitMax / 2);
        _ = _turnstile.Pass();
        _time.Advance(Turnstile.WaitMax / 2);

        await end.Soon();
        Assert.True(_turnstile.IsJammed);
    }

    [Fact]
    public async Task A_silo_that_stays_behind_holds_none_for_longer_than_the_limit()
    {
        var (first, second) = (_turnstile.Pass(), _turnstile.Pass());
        _time.Advance(Turnstile.WaitMax / 2);
        var later = _turnstile.Pass();
        _time.Advance(Turnstile.WaitMax / 2);

        await Task.WhenAll(first, second).Soon();
        await LooksAgainAndAgain();
        Assert.False(later.IsCompleted);
    }

    [Fact]
    public async Task Those_whose_time_is_over_go_on_together_and_not_one_with_each_round_of_the_threads()
    {
        const int Many = 1000;
        var all = Enumerable.Range(0, Many).Select(_ => _turnstile.Pass()).ToArray();
        _time.Advance(Turnstile.WaitMax);
        var before = Volatile.Read(ref _count);

        await Task.WhenAll(all).Soon();

        Assert.InRange(Volatile.Read(ref _count) - before, 0, 2);
    }

    [Fact]
    public async Task The_parts_of_one_read_take_turns_for_a_limited_time()
    {
        _pending = 0;
        var readAt = _time.GetTimestamp();
        _time.Advance(Turnstile.PartsMax - TimeSpan.FromTicks(1));
        Assert.True(await _turnstile.PassPart(readAt));

        _time.Advance(TimeSpan.FromTicks(1));

        Assert.False(await _turnstile.PassPart(readAt));
    }

    [Fact]
    public async Task A_part_that_has_waited_in_vain_is_the_last_to_wait()
    {
        var part = _turnstile.PassPart(_time.GetTimestamp());

        _time.Advance(Turnstile.WaitMax);

        Assert.False(await part.Soon());
    }

    private async Task LooksAgainAndAgain()
    {
        for (var look = 0; look < 5; look++)
        {
            await _looks.Reader.ReadAsync().AsTask().Soon();
        }
    }

    private long Pending()
    {
        Interlocked.Increment(ref _count);
        _looks.Writer.TryWrite(true);
        return _pending;
    }
}
