using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

public sealed class TokenBucketTests
{
    private const int Burst = 10_000, PerSecond = 5_000;

    private readonly FakeTimeProvider _time = new();
    private readonly TokenBucket _bucket;

    public TokenBucketTests() => _bucket = new TokenBucket(Burst, PerSecond, _time);

    [Fact]
    public void There_is_something_left_until_the_burst_is_used_up()
    {
        _bucket.Spend(Burst - 1);
        Assert.False(_bucket.IsSpent);

        _bucket.Spend(1);

        Assert.True(_bucket.IsSpent);
    }

    [Fact]
    public void What_was_taken_beyond_it_is_brought_by_the_seconds_first()
    {
        _bucket.Spend(Burst + 2 * PerSecond);

        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.True(_bucket.IsSpent);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.False(_bucket.IsSpent);
    }

    [Fact]
    public void Who_waits_as_he_is_told_keeps_the_rate_and_never_waits_for_long()
    {
        var begin = _time.GetTimestamp();
        for (var token = 0; token < Burst + 10 * PerSecond; token++)
        {
            _bucket.Spend(1);
            Assert.InRange(_bucket.Wait.TotalMilliseconds, 0, 1);
            _time.Advance(_bucket.Wait);
        }

        Assert.InRange(_time.GetElapsedTime(begin).TotalMilliseconds, 9_999, 10_000);
    }

    [Fact]
    public void A_long_pause_saves_no_more_than_the_burst()
    {
        _time.Advance(TimeSpan.FromHours(1));

        _bucket.Spend(Burst);

        Assert.True(_bucket.IsSpent);
    }
}
