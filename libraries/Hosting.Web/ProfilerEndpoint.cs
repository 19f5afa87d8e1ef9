using MesosOrleans.Http;
using Microsoft.AspNetCore.Http.HttpResults;

namespace MesosOrleans.Web;

/// <summary><c>/profiler/start</c> and <c>/profiler/stop</c> (libprocess 0.19 <c>process/profiler.hpp</c>); the profile is the runtime's, not that of perftools.</summary>
internal static class ProfilerEndpoint
{
    private const string FileName = "perftools.out";

    public static void MapProfiler(this WebApplication app)
    {
        app.Map("/profiler/start", IResult (Profiler profiler) =>
            profiler.Start() is { } problem ? Bad(problem) : TypedResults.Text("Profiler started.\n"))
            .WithAccess(HttpAccess.Change).WithHelp(
            "/profiler/start", "Starts the profiler.", "Answers 400 if it already runs, or without LIBPROCESS_ENABLE_PROFILER=1.");
        app.Map("/profiler/stop", async Task<IResult> (Profiler profiler, CancellationToken cancelled) =>
            await profiler.Stop(cancelled) is { } samples
                ? TypedResults.Stream(samples, "application/octet-stream", FileName)
                : Bad("Profiler not running.")).WithAccess(HttpAccess.Change).WithHelp(
            "/profiler/stop", "Stops the profiler, and returns a file for dotnet-trace or PerfView.", "Answers 400 if it is not running.");
    }

    private static ContentHttpResult Bad(string problem) => TypedResults.Text(problem + "\n", statusCode: StatusCodes.Status400BadRequest);
}
