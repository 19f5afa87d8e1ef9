using MesosOrleans.Router.Table;
using MesosOrleans.Routing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

public sealed class FailingClientsTests
{
    [Theory]
    [InlineData("....x", null), InlineData("..xxxxx", "all"), InlineData("xxxxxxxxxxxx.", null), InlineData("x.x.x.x.x.x.", "some")]
    public void Failures_count_when_they_last_or_keep_returning(string requests, string? expected)
    {
        var streak = new FailureStreak();
        foreach (var outcome in requests)
        {
            if (outcome == 'x') streak.Extend(ClientFailure.ServerError, backend: null);
            else streak.End();
        }

        Assert.Equal(expected, streak.Read() switch { null => null, { IsPartial: true } => "some", _ => "all" });
    }

    [Theory]
    [InlineData("store.test", false, ClientFailure.OtherAddress), InlineData("store.test", true, null), InlineData("blog.org", false, null)]
    [InlineData(null, false, ClientFailure.NotHttp)]
    public void A_request_that_misses_is_blamed_on_a_similar_route_that_has_never_served(string? host, bool hasServed, string? cause)
    {
        var table = new RouteTable();
        table.Set("/web", new("/web", [], [""], [new(80, RouteProtocol.Http, "stroe.test", "/", "")], []), new(null, []));
        table.RoutesOn(80).Single().HasServed = hasServed;

        for (var request = 0; request < 5; request++)
        {
            if (host is null) new MissedRoutes(table).RecordOtherProtocol(80);
            else new MissedRoutes(table).RecordUnknownAddress(80, host);
        }

        Assert.Equal(cause, table.Traffic().SingleOrDefault()?.Failing?.Cause);
    }
}
