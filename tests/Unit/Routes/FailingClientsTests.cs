using MesosOrleans.Router.Table;
using MesosOrleans.Routing;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

public sealed class FailingClientsTests(SharedRouter router) : IClassFixture<SharedRouter>
{
    [Theory]
    [InlineData("301 Moved\r\nLocation: http://a.test/", ClientFailure.RedirectLoop), InlineData("403 No", ClientFailure.Rejected)]
    [InlineData("301 Moved\r\nLocation: http://a.test/next", null), InlineData("404 No", null)]
    public async Task An_answer_that_no_client_can_use_is_reported(string answer, string? cause)
    {
        using var copy = new RawServer(async stream =>
        {
            var wire = new Wire(stream);
            await wire.ReadHead();
            await wire.Write($"HTTP/1.1 {answer}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
        });
        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Http), copy.Port);

        for (var request = 0; request < 10; request++) await Wire.Ask(port, Wire.Get("/"));

        Assert.Equal(cause, await CauseOf(port));
    }

    [Fact]
    public async Task A_copy_that_was_only_slow_to_listen_stops_failing_without_a_further_client()
    {
        var copy = FreePorts.Next();
        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Http), copy);
        await Wire.Ask(port, Wire.Get("/"));
        Assert.Equal("refused", await CauseOf(port));

        using var server = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, copy);
        server.Start();

        await Eventually.Holds("the router has tried again", async () => await CauseOf(port) is null);
    }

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

    private async Task<string?> CauseOf(int port) =>
        (await router.Apply(router.Settings)).Traffic.Single(one => one.Service == $"/s{port}").Failing?.Cause;
}
