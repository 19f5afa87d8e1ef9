using MesosOrleans.Routing;
using MesosOrleans.Services;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

public sealed class RenewalScheduleTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch.AddYears(50);
    private static readonly RouteCertificate Certificate = new("s", 1, TestCertificates.SelfSigned("a.test", Start, Start.AddDays(90)));

    private readonly RenewalSchedule _schedule = new();

    [Theory, InlineData(10, 14, 12), InlineData(64, 68, 66), InlineData(-2, -1, 0), InlineData(100, 102, 76)]
    public void A_certificate_is_due_in_its_window_and_at_the_latest_with_a_sixth_of_its_life_left(int from, int until, int dueDay)
    {
        _schedule.Record(Certificate, Window(from, until), Start, random: 0.5);

        Assert.Equal(dueDay, FirstDueDay(Certificate));
    }

    [Fact]
    public void The_chosen_time_outlasts_a_repeated_answer_and_a_failure_but_not_the_certificate()
    {
        _schedule.Record(Certificate, Window(10, 14), Start, random: 0.5);
        _schedule.Record(Certificate, Window(10, 14), Start, random: 0);
        _schedule.Record(Certificate, new(null, null), Start, random: 0);
        var renewed = Certificate with { Version = 2 };

        Assert.Equal(12, FirstDueDay(Certificate));
        Assert.Equal(61, FirstDueDay(renewed));
        Assert.True(_schedule.NeedsAdvice(renewed, Start));
    }

    [Theory, InlineData(null, 360), InlineData(0, 1), InlineData(90, 90), InlineData(9000, 1440)]
    public void The_authority_is_asked_again_when_it_says_within_bounds(int? retryAfterMinutes, int minutes)
    {
        var retryAfter = retryAfterMinutes is { } given ? TimeSpan.FromMinutes(given) : (TimeSpan?)null;

        _schedule.Record(Certificate, new(null, retryAfter), Start, random: 0);

        Assert.False(_schedule.NeedsAdvice(Certificate, Start.AddMinutes(minutes).AddSeconds(-1)));
        Assert.True(_schedule.NeedsAdvice(Certificate, Start.AddMinutes(minutes)));
    }

    [Theory, InlineData(1, 2), InlineData(600, 600), InlineData(9000, 1440)]
    public void A_rate_limit_delays_only_its_own_order_and_for_at_most_a_day(int retryAfterMinutes, int minutes)
    {
        var renewals = new AcmeRenewals();
        var limited = new AcmeOrder("shop", "a.test");
        var other = new AcmeOrder("blog", "b.test");
        var before = Start.AddMinutes(minutes).AddSeconds(-1);

        renewals.RecordFailure(limited, "too many", Start, TimeSpan.FromMinutes(retryAfterMinutes));
        Assert.True(renewals.MayTry(other, Start));
        renewals.RecordSuccess(other, before);

        Assert.False(renewals.MayTry(limited, before));
        Assert.True(renewals.MayTry(limited, Start.AddMinutes(minutes)));
    }

    private static RenewalAdvice Window(int from, int until) => new(new(Start.AddDays(from), Start.AddDays(until)), null);

    private int FirstDueDay(RouteCertificate certificate) =>
        Enumerable.Range(0, 100).First(day => _schedule.IsDue(new(certificate), "a.test", Start.AddDays(day)));
}
