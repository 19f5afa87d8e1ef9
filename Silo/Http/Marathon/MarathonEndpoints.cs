using MesosOrleans.Services;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Silo.Services;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>Maps Marathon's REST API.</summary>
internal static class MarathonEndpoints
{
    public static IServiceCollection AddServiceAccess(this IServiceCollection services) =>
        services.AddSingleton<ServiceAccess>().AddSingleton<IServiceAccess>(provider => provider.GetRequiredService<ServiceAccess>())
            .AddSingleton<ChangeThrottle>().AddSingleton<PatternTrial>().AddSingleton<SubmissionGate>()
            .AddSingleton<Waiting.QueueReader>();

    public static void MapMarathon(this WebApplication app)
    {
        app.MapWork(
            "apps", "Marathon's apps: GET, POST, PUT and PATCH; below /ID also DELETE, /restart, /tasks and /versions.",
            request => new AppRoutes(request).Answer());
        app.MapWork(
            "tasks", "The tasks of all apps. POST /delete kills some, and POST /ID/keep-volumes chooses between a copy's volumes.",
            request => new TaskRoutes(request).Answer());
        app.MapWork("groups", "Marathon's groups: GET, POST, PUT and DELETE, also of /ID.", request => new GroupRoutes(request).Answer());
        app.MapWork(
            "deployments", "Running deployments. GET /ID has progress and outcome, DELETE /ID undoes, and POST /ID/promote promotes.",
            request => new DeploymentRoutes(request).Answer());
        app.MapWork(
            "queue", "Apps that wait to launch. DELETE /ID/delay ends a backoff.", request => new DeploymentRoutes(request).Queue());
        app.MapWork(
            "services", "Apps with the fields that Marathon lacks. POST applies or plans definitions, and POST /ID/rollback goes back.",
            request => new ServiceRoutes(request).Answer());
        app.MapWork(
            "access-logs", "GET /ID has the newest lines of a service's access log, from since=TIME on.", Routes.AccessLogRoute.Answer);
        app.MapWork(
            "jobs", "Scheduled jobs: GET, POST and PUT; below /ID also DELETE, /pause, /resume and /runs.",
            request => new Jobs.JobRoutes(request).Answer());
        app.MapWork("waiting", "The services and jobs that wait, in order, and why.", request => new Jobs.QueueRoutes(request).Waiting());
        app.MapWork(
            "usage", "The CPU, memory and GPU hours of each role, service and job, from since=DAY on.",
            request => new Jobs.QueueRoutes(request).Usage());
        app.MapV2(
            "queue-grants", ResourceRights.OwnWork with { ForOperators = new("/v2/queue-grants", "change a role's queue grant") },
            "The priorities and webhooks that roles may use: GET, PUT, and DELETE of /ROLE.",
            request => new Jobs.QueueRoutes(request).Grants());
        app.MapWork(
            "volume-operations",
            "Exports, imports, backups, restores and moves: GET, POST of /SERVICE/NUMBER/KIND, and GET and DELETE of /ID.",
            request => new Volumes.VolumeRoutes(request).Operations());
        app.MapWork(
            "volume-backups", "GET /SERVICE lists the backups of its copies.", request => new Volumes.VolumeRoutes(request).Backups());
        app.MapV2(
            "grants", ResourceRights.OwnWork with { ForOperators = new("/v2/grants", "change what a role can publish") },
            "What roles may publish: GET, PUT, and DELETE of /ROLE.", request => new Routes.GrantRoutes(request).Answer());
        app.MapV2(
            "privileges", ResourceRights.OwnWork with { ForOperators = new("/v2/privileges", "change a role's privileges") },
            "The restricted container options that roles may use: GET, PUT, and DELETE of /ROLE.", PrivilegeRoutes.Answer);
        app.MapV2(
            "claims", ResourceRights.OwnWork,
            "Who holds each external volume: GET, and DELETE with name=PLUGIN/VOLUME and agent_id=ID.", ClaimRoutes.Answer);
        app.MapWork("names", "GET /NAME has the full ID that the caller means by a name.", NameScope.Answer);
        app.MapWork("events", "Marathon's server-sent events. event_type=TYPE filters them.", request => new EventRoute(request).Answer());
        app.MapWork("info", "Describes the service scheduler as Marathon does.", InfoRoutes.Info);
        app.MapWork("leader", "The address of the leading silo.", InfoRoutes.Leader);
        app.MapWork(
            "pods", "Marathon's pods: GET and POST; of /ID also PUT, PATCH, DELETE, ::status, ::versions, ::instances and ::restart.",
            request => new PodRoutes(request).Answer());
        app.MapUnknownV2();
        app.Map("/ping", http => TypedResults.Text("pong").ExecuteAsync(http)).WithAccess(RouteAccess.Public)
            .WithHelp("/ping", "Answers 'pong', as Marathon does.");
    }

    private static void MapWork(this WebApplication app, string resource, string help, Func<MarathonRequest, Task<IResult>> handler) =>
        app.MapV2(resource, ResourceRights.OwnWork, help, async request =>
            await handler(await MarathonRequest.InScope(request.Http, resource)));
}
