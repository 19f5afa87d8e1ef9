using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Tasks;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Problems;

internal static class ProblemEndpoints
{
    private const string ProblemsUsage = "service=ID or job=NAME: only the problems of that work.";
    private const string PlanUsage = "machine=HOST or an agent's ID, once for each; force=true for a forced drain.";

    public static void AddProblems(this IServiceCollection services) =>
        services.AddSingleton<ProblemReader>().AddSingleton<LatentFactsReader>().AddSingleton<DrainPreview>()
            .AddSingleton<ITimelineSource, TimelineSource>();

    public static void MapProblems(this WebApplication app)
    {
        app.Map("/master/problems", Problems).WithAccess(HttpAccess.Read)
            .WithHelp("/master/problems", "What needs attention, and why.", ProblemsUsage);
        app.Map("/master/drain_plan", Plan).WithAccess(HttpAccess.Read)
            .WithHelp("/master/drain_plan", "What a drain would move, wait for and stop.", PlanUsage);
        _ = new ProblemInstruments(
            app.Services.GetRequiredService<System.Diagnostics.Metrics.IMeterFactory>(),
            () => app.Services.GetRequiredService<ProblemReader>().ReadFacts(null, ViewFilter.None), TimeProvider.System);
    }

    private static async Task<IResult> Problems(HttpContext http, ProblemReader reader) => http.Request.Query.ToList() switch
    {
        [] => ApiRequest.Json(await reader.Read(http.Principal())),
        [("service", [{ } id])] => ApiRequest.Json(await reader.Read(http.Principal(), "/" + id.Trim('/'))),
        [("job", [{ } name])] => ApiRequest.Json(await reader.Read(http.Principal(), name.Trim('/'))),
        _ => Refuse(ProblemsUsage),
    };

    private static async Task<IResult> Plan(HttpContext http, DrainPreview preview) =>
        http.Request.Query is var query && query["machine"] is [_, ..] machines && query.Keys.All(key => key is "machine" or "force")
        && bool.TryParse((string?)query["force"] ?? "false", out var force)
            ? ApiRequest.Json(await preview.Read([.. machines.OfType<string>()], force, http.Principal(), http.RequestAborted))
            : Refuse(PlanUsage);

    private static IResult Refuse(string usage) => Results.Text($"The query is not valid. Expected {usage}\n", statusCode: 400);
}
