using MesosOrleans.Hosting;

namespace MesosOrleans.Web;

/// <summary><c>/system/stats.json</c>: what the machine says of itself (libprocess 0.19 <c>process/system.hpp</c>). Its names are not those of the metrics.</summary>
internal static class SystemEndpoint
{
    public static void MapSystem(this WebApplication app) =>
        app.Map("/system/stats.json", IResult (string? jsonp) => JsonResult.ProblemOf(jsonp)
            ?? JsonResult.Of(MachineReadings.Stats(), NumbersJson.Default.SortedDictionaryStringDouble, jsonp))
                .WithAccess(RouteAccess.Metrics).WithHelp(
            "/system/stats.json",
            "The load, processors and memory of the machine; unavailable values are left out.",
            "jsonp=NAME: wraps the answer in NAME(...);");
}
