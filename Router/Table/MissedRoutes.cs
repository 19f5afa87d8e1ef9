using MesosOrleans.Flags;

namespace MesosOrleans.Router.Table;

/// <summary>Blames a request that reached no service on the route that it probably meant, if that route has never served.</summary>
internal sealed class MissedRoutes(RouteTable table)
{
    private const int MaxSlips = 2;

    /// <summary>Anybody can send such requests, and each search reads the whole table.</summary>
    private const long PauseMilliseconds = 20;

    private long _searchedAt;

    public void RecordUnknownAddress(int port, string host)
    {
        foreach (var route in RoutesOn(port).Where(route => !route.HasServed && IsNear(route.Published.Host, host)))
        {
            route.Upstream.Counters.Streak.Extend(ClientFailure.OtherAddress, backend: null);
        }
    }

    public void RecordOtherProtocol(int port)
    {
        if (RoutesOn(port) is [{ HasServed: false } only]) only.Upstream.Counters.Streak.Extend(ClientFailure.NotHttp, backend: null);
    }

    private static bool IsNear(string published, string asked) => published == ""
        || (Math.Abs(published.Length - asked.Length) <= MaxSlips && NearestName.Distance(published, asked.ToLowerInvariant()) <= MaxSlips);

    private List<Route> RoutesOn(int port)
    {
        var now = Environment.TickCount64;
        if (now - Volatile.Read(ref _searchedAt) < PauseMilliseconds) return [];

        Volatile.Write(ref _searchedAt, now);
        return [.. table.RoutesOn(port).Where(route => route.Published.RedirectsTo == 0)];
    }
}
