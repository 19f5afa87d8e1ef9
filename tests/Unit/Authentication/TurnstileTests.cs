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

    private async Task LooksAgainAndAgain()
    {
        for (var look = 0; look < 5; look++)
        {
            await _looks.Reader.ReadAsync().AsTask().Soon();
        }
    }

    private long Pending()
    {
        _looks.Writer.TryWrite(true);
        return _pending;
    }
}
