using MesosOrleans.Authorization;
using MesosOrleans.Metrics;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Telemetry;

/// <summary>Keeps <c>GET_METRICS</c> from showing roles and frameworks to a principal that may see neither them nor the snapshot.</summary>
internal static class VisibleMetrics
{
    private static readonly string[] OfWholeCluster = ["master/", "registrar/", "system/", "allocator/mesos/resources/"];

    public static SortedDictionary<string, double> Of(SortedDictionary<string, double> snapshot, HttpContext http)
    {
        // A request without a login is possible only where /metrics/snapshot needs none.
        if (http.Principal() is not { } principal) return snapshot;

        var acls = http.RequestServices.GetRequiredService<AuthorizationService>();
        if (!acls.ViewOf(principal).HidesAny || acls.AllowsEndpoint(principal, "/metrics/snapshot")) return snapshot;
        return new(snapshot.Where(metric => NamesNobody(metric.Key)).ToDictionary(), StringComparer.Ordinal);
    }

    private static bool NamesNobody(string key) => !key.StartsWith(FrameworkMetrics.Prefix, StringComparison.Ordinal)
        && OfWholeCluster.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal));
}
