using MesosOrleans.Authentication;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authentication;

public sealed class MessagePaceTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_flood_is_read_at_five_thousand_a_second_and_never_waits_for_long()
    {
        var (pace, begin) = (new MessagePace(_time), _time.GetTimestamp());
        for (var message = 0; message < 55_000; message++)
        {
            var wait = pace.Spend(1);
            Assert.InRange(wait.TotalMilliseconds, 0, 1);
            _time.Advance(wait);
        }

        Assert.InRange(_time.GetElapsedTime(begin).TotalMilliseconds, 9_999, 10_000);
    }

    [Fact]
    public void A_long_silence_saves_up_no_more_than_a_second()
    {
        var pace = new MessagePace(_time);
        _time.Advance(TimeSpan.FromHours(1));

        Assert.Equal(TimeSpan.Zero, pace.Spend(5_000));
        Assert.Equal(TimeSpan.FromSeconds(1), pace.Spend(5_000));
    }
}
