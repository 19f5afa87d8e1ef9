using System.Text.Json;
using MesosOrleans.Bench.Routes;
using MesosOrleans.Routing;
using MesosOrleans.Services;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

public sealed class RouteDirectoryTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    private readonly RouteDirectory _directory = new((_, name) => new(new(name, 1, "the-key")));
    private readonly Dictionary<string, RouteCursor> _cursors = [];

    [Fact]
    public void A_change_goes_only_to_the_agents_that_need_it_and_is_repeated_until_they_confirm_it()
    {
        var rows = Enumerable.Range(0, 1000).ToDictionary(i => $"/s{i}", i => (string?)Row($"/s{i}", 1));
        _directory.ApplyServices(new(default, [], [.. rows.Keys]), Now);
        Assert.Null(Pull("a", "/s1"));
        _directory.ApplyServices(new(default, rows, null), Now);
        Assert.Equal(["/s1"], Pull("a", "/s1")!.Retained!);
        Assert.Equal(["/s2"], Pull("b", "/s2")!.Rows.Keys);
        Assert.Null(Pull("a", "/s1") ?? Pull("b", "/s2"));

        _directory.ApplyServices(new(default, new() { ["/s1"] = Row("/s1", 2), ["/s2"] = Row("/s2", 1) }, null), Now);
        Assert.Equal(["a"], _directory.Behind);
        var beforeLoss = _cursors["a"];
        Pull("a", "/s1");
        _cursors["a"] = beforeLoss;
        Assert.Equal(["/s1"], Pull("a", "/s1")!.Rows.Keys);
        Assert.Equal(["/s1"], _directory.Lagging(Now.AddSeconds(1)));
        Assert.Null(Pull("a", "/s1"));
        Assert.Empty(_directory.Lagging(Now.AddSeconds(1)));
        Assert.Null(Pull("a")!.Rows["/s1"]);
    }

    [Fact]
    public void A_key_reaches_only_the_agents_that_publish_its_route()
    {
        var route = new Publication { Port = 443, Protocol = "http", TlsSecret = "s", Agents = [new("hostname", "edge")] };
        _directory.ApplyServices(new(default, new() { ["/web"] = Row("/web", 1, new RouteClaim(route, "*", 0)) }, ["/web"]), Now);

        Assert.Matches("the-key", Pull("edge")!.Rows["/web"]);
        Assert.DoesNotMatch("the-key", Pull("inner", "/web")!.Rows["/web"]);
    }

    private static string Row(string id, int port, params RouteClaim[] claims) =>
        JsonSerializer.Serialize(new RouteRow(BenchRouter.Service(id, [port]), claims));

    private RouteUpdate? Pull(string agent, params string[] uses)
    {
        _directory.Subscribers.TryAdd(agent, new(new() { Hostname = agent }, Guid.NewGuid()));
        var update = _directory.Pull(_directory.Subscribers[agent], new(_cursors.GetValueOrDefault(agent), uses, false, []), Now);
        if (update is not null) _cursors[agent] = update.Cursor;
        return update;
    }
}
