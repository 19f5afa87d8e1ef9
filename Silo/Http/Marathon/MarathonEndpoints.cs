using System.Security.Claims;
using MesosOrleans.Http;
using MesosOrleans.Services;
using MesosOrleans.Services.Marathon;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Silo.Services;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>Maps Marathon's REST API, and guards its changes.</summary>
internal static class MarathonEndpoints
{
    public static IServiceCollection AddServiceAccess(this IServiceCollection services) =>
        services.AddSingleton<ServiceAccess>().AddSingleton<IServiceAccess>(provider => provider.GetRequiredService<ServiceAccess>())
            .AddSingleton<ChangeThrottle>().AddSingleton<PatternTrial>();

    public static void MapMarathon(this WebApplication app)
    {
        app.MapV2(
            "apps", "Marathon's apps: GET, POST, PUT and PATCH; below /ID also DELETE, /restart, /tasks and /versions.",
            request => new AppRoutes(request).Answer());
        app.MapV2("tasks", "The tasks of all apps. POST /delete kills some.", request => new TaskRoutes(request).Answer());
        app.MapV2("groups", "Marathon's groups: GET, POST, PUT and DELETE, also of /ID.", request => new GroupRoutes(request).Answer());
        app.MapV2(
            "deployments", "Running deployments. GET /ID has progress and outcome, DELETE /ID undoes, and POST /ID/promote promotes.",
            request => new DeploymentRoutes(request).Answer());
        app.MapV2("queue", "Apps that wait to launch. DELETE /ID/delay ends a backoff.", request => new DeploymentRoutes(request).Queue());
        app.MapV2(
            "services", "Apps with the fields that Marathon lacks. POST applies or plans definitions, and POST /ID/rollback goes back.",
            request => new ServiceRoutes(request).Answer());
        app.MapV2(
            "jobs", "Scheduled jobs: GET, POST and PUT; below /ID also DELETE, /pause, /resume and /runs.",
            request => new Jobs.JobRoutes(request).Answer());
        app.MapV2("grants", "What roles may publish: GET, PUT, and DELETE of /ROLE.", request => new Routes.GrantRoutes(request).Answer());
        app.MapV2("events", "Marathon's server-sent events. event_type=TYPE filters them.", request => new EventRoute(request).Answer());
        app.MapV2("info", "Describes the service scheduler as Marathon does.", InfoRoutes.Info);
        app.MapV2("leader", "The address of the leading silo.", InfoRoutes.Leader);
        app.MapV2(
            "pods", "Marathon's pods: GET and POST; of /ID also PUT, PATCH, DELETE, ::status, ::versions, ::instances and ::restart.",
            request => new PodRoutes(request).Answer());
        app.Map("/v2/{resource}/{**rest}", http => Answer(http, NoRoute));
        app.Map("/ping", http => TypedResults.Text("pong").ExecuteAsync(http)).WithHelp("/ping", "Answers 'pong', as Marathon does.");
    }

    /// <summary>Maps every method and path below <c>/v2/RESOURCE</c>. Any method but GET must come from a permitted sender.</summary>
    public static void MapV2(this WebApplication app, string resource, string help, Func<MarathonRequest, Task<IResult>> handler)
    {
        var path = $"/v2/{resource}";
        // Routing ignores letter case, but get_endpoints does not.
        RequestDelegate answer = http =>
            Answer(http, http.Request.Path.StartsWithSegments(path, StringComparison.Ordinal) ? handler : NoRoute);
        app.Map(path + "/{**rest}", answer).WithHelp(path, help);
    }

    /// <summary>Whether a call failed because the scheduler is moving or cannot reach its storage.</summary>
    public static bool IsOutage(Exception e) => e is ServicesUnavailableException or TimeoutException or OrleansException;

    private static Task<IResult> NoRoute(MarathonRequest request) => throw request.NoRoute();

    private static async Task Answer(HttpContext http, Func<MarathonRequest, Task<IResult>> handler)
    {
        var request = new MarathonRequest(http);
        var changes = request.Method != HttpMethods.Get;
        try
        {
            if (changes && !await AdmitsChange(request)) return;
            using var permit = changes ? await request.Service<ChangeThrottle>().Enter(http) : null;
            await (await handler(request)).ExecuteAsync(http);
        }
        catch (Exception e) when (!http.Response.HasStarted && (e is MarathonException || IsOutage(e)))
        {
            var advice = changes ? "The change may have been stored: look before you repeat it." : "Try again in a moment.";
            var error = e as MarathonException ?? new(503, $"The service scheduler cannot answer ({e.Message}). {advice}");
            if (error.Status == StatusCodes.Status503ServiceUnavailable) http.Response.Headers.RetryAfter = "1";
            await MarathonRequest.Json(error.Body, error.Status).ExecuteAsync(http);
        }
    }

    private static async Task<bool> AdmitsChange(MarathonRequest request)
    {
        var (http, headers) = (request.Http, request.Http.Request.Headers);
        if (!await request.Service<HttpDoorService>().Admits(http, HttpAccess.Framework)) return false;

        // The ACLs also apply where a login is optional.
        if (request.Principal is null && headers.Authorization.Count > 0 && await request.Service<IHttpCallers>().Find(http) is { } name)
        {
            http.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], "mesos"));
        }

        var refusal = ChangeOrigin.IsForeign(http) ? "The request was made by a page of another site"
            : (request.Principal is null ? null : request.Service<IHttpCallers>().Denial(http, HttpAccess.Read))
                ?? request.Service<ServiceAccess>().ReaderRefusal(request.Principal);
        return refusal is null ? true : throw new MarathonException(403, refusal);
    }
}
