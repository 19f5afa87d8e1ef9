using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.Libprocess;

public sealed class UnansweredOffersTests
{
    private static readonly OfferId Held = new("held");

    [Fact]
    public void A_driver_keeps_its_offers_while_the_silos_stay_the_same() => Assert.Empty(Run(new(7), 7, ticks: 100, Held));

    [Theory, InlineData(6L), InlineData(null)]
    public void A_change_or_a_takeover_rescinds_unanswered_offers_for_a_while(long? before)
    {
        var offers = new UnansweredOffers(before);

        Assert.Empty(Run(offers, 7, ticks: 3, Held, new("answered")));
        Assert.Equal([Held], Run(offers, 7, ticks: 1, Held, new("fresh")));
        Assert.Empty(Run(offers, 7, ticks: 20));
        Assert.Empty(Run(offers, 7, ticks: 100, new OfferId("late")));
    }

    private static OfferId[] Run(UnansweredOffers offers, long membership, int ticks, params OfferId[] outstanding) =>
        [.. Enumerable.Range(0, ticks).SelectMany(_ => offers.Tick(membership, outstanding))];
}
