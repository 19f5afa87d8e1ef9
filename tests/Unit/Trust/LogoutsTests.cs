using MesosOrleans.Security;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class LogoutsTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_logout_spares_another_login_of_the_same_second()
    {
        var logouts = Logouts.None.With(new("a", Noon));

        Assert.True(logouts.HasEnded(new("a", Noon)));
        Assert.False(logouts.HasEnded(new("b", Noon)));
    }

    [Fact]
    public void A_flood_of_logouts_takes_bounded_room_and_revives_no_login()
    {
        var logins = Enumerable.Range(0, 3 * Logouts.MaxLogins).Select(n => new WebLogin($"{n}", Noon.AddSeconds(n * 7 % 300))).ToList();

        var logouts = logins.Aggregate(Logouts.None, (ended, login) => ended.With(login));

        Assert.Equal(Logouts.MaxLogins, logouts.Logins.Length);
        Assert.All(logins, login => Assert.True(logouts.HasEnded(login)));
        Assert.False(logouts.HasEnded(new("later", Noon.AddHours(1))));
    }

    [Fact]
    public void A_logout_is_forgotten_only_with_its_login()
    {
        var logouts = Logouts.None.With(new("a", Noon));

        Assert.True(logouts.Since(Noon)!.HasEnded(new("a", Noon)));
        Assert.Null(logouts.Since(Noon.AddSeconds(1)));
    }
}
