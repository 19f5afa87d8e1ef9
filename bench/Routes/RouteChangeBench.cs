using System.Diagnostics;
using System.Text.Json;
using MesosOrleans.AgentHost.Routes;
using MesosOrleans.Routing;
using MesosOrleans.Services;
using MesosOrleans.Tests.Support;

namespace MesosOrleans.Bench.Routes;

/// <summary>Times one copy's change from the silos' directory, through an agent's store, until a router process has applied it.</summary>
internal static class RouteChangeBench
{
    private const int Changes = 2000;

    /// <summary>Returns microseconds for one change. All services are published, and the router serves DNS.</summary>
    public static async Task<double> Run(int services)
    {
        using var folder = new TemporaryFolder();
        await using var router = await BenchRouter.Start();
        await router.Client.Send(new([], [], null, BenchRouter.Settings with { Dns = [$"127.0.0.1:{FreePorts.Next()}"] }));
        var (directory, store) =
            (new RouteDirectory((_, _) => throw new NotSupportedException()), new RouteStore(folder.Path, folder.Path));
        var agent = directory.Subscribers["a"] = new(new() { Hostname = "a" }, Guid.NewGuid());
        var (cursor, port, clock) = (default(RouteCursor), FreePorts.Next(), new Stopwatch());
        var rows = Enumerable.Range(0, services).Select(i => Row(i, 3)).ToDictionary();
        await Deliver(new(default, rows, [.. rows.Keys]));
        for (var change = -Changes; change < Changes; change++)
        {
            if (change == 0) clock.Start();
            await Deliver(new(default, new([Row(Math.Abs(change) % services, 10_000 + change)]), null));
        }

        return clock.Elapsed.TotalMicroseconds / Changes;

        KeyValuePair<string, string?> Row(int number, int lastPort) => new($"/s{number}", JsonSerializer.Serialize(new RouteRow(
            BenchRouter.Service($"/s{number}", [1, 2, lastPort]),
            [new(new() { Port = port, Protocol = "http", Host = $"s{number}" }, "*", 0)])));

        async Task Deliver(RouteUpdate change)
        {
            directory.ApplyServices(change, default);
            for (; directory.Pull(agent, new(cursor, [], false, []), default) is { } update; cursor = update.Cursor)
                await router.Client.Send(store.Apply(update));
        }
    }
}
