using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Silo.Cluster;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Silo.Web.Feeds;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Antiforgery;
using MudBlazor;
using MudBlazor.Services;
using Orleans.Dashboard;

namespace MesosOrleans.Silo.Web;

/// <summary>The web UI: Blazor, rendered in this silo, at <c>/ui</c>; and Orleans's own dashboard beside it at <c>/dashboard</c>, where it is switched on.</summary>
internal static class WebHosting
{
    /// <summary>Nothing comes from elsewhere, and no script stands in a page, whatever a task's name holds.</summary>
    private const string OwnOnly =
        "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; font-src 'self'; connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'self'";

    /// <summary>Who may ask what, the silo's own door says. Without this ASP.NET adds its middleware for Blazor, which finds no policy to check and makes all endpoints a second time at the start.</summary>
    private const string HasAuthorization = "__AuthorizationMiddlewareSet";

    public static void AddWebUi(this WebApplicationBuilder builder, WebOptions web)
    {
        if (web.HasDashboard)
        {
            builder.UseOrleans(static silo => silo.AddDashboard());
        }

        var services = builder.Services;
        services.AddSingleton(web);
        services.AddRazorComponents().AddInteractiveServerComponents();
        services.AddMudServices(options =>
        {
            options.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomRight;
            options.SnackbarConfiguration.PreventDuplicates = true;
        });
        PageProtection.Replace(services);
        services.AddScoped<Viewer>();
        services.AddScoped<VisibleModels>();
        services.AddScoped<ClusterActions>();
        services.AddSingleton<ClusterModels>();
        services.AddScoped<MachineButtons>();
        services.AddSingleton<MachinesFeed>();
        services.AddSingleton<OutagesFeed>();
        services.AddScoped<SchedulerRequests>();
        services.AddScoped<ServiceActions>();
        services.AddScoped<JobActions>();
        services.AddScoped<DefinitionEditor>();
        services.AddScoped<ViewerApi>();
        services.AddSingleton<ServicesFeed>();
        services.AddSingleton<JobsFeed>();
        services.AddSingleton<LogFeed>();
        services.AddSingleton<SilosFeed>();
        services.AddSingleton<HistoryService>();
        services.AddHostedService(provider => provider.GetRequiredService<HistoryService>());
        services.AddAgentClient<AgentTasks>();
    }

    /// <summary>
    /// Maps the pages and their files when a request first needs them. Otherwise the first agent would wait while Blazor inspects its
    /// components and compiles its hub. Call it before routing.
    /// </summary>
    public static void UsePagesOnDemand(this WebApplication app)
    {
        // A page that changes something asks for that right itself.
        var pages = new DeferredEndpoints(app, new RouteAccess(HttpAccess.Read), static routes =>
        {
            routes.MapStaticAssets();
            routes.MapRazorComponents<App>()
                .AddInteractiveServerRenderMode(options => options.ContentSecurityFrameAncestorsPolicy = null)
                .WithStaticAssets();
        });
        ((IEndpointRouteBuilder)app).DataSources.Add(pages);
        app.Use((http, next) => NeedsPages(http.Request.Path) ? LoadFirst(http, next) : next(http));

        async Task LoadFirst(HttpContext http, RequestDelegate next)
        {
            await pages.Load();
            await next(http);
        }

        // access.json lists every endpoint.
        static bool NeedsPages(PathString path) =>
            path.StartsWithSegments("/ui") || path.StartsWithSegments("/_blazor") || path.StartsWithSegments("/_framework")
            || path.StartsWithSegments("/_content") || path.StartsWithSegments("/master/access.json");
    }

    /// <summary>After routing, before the endpoints.</summary>
    public static void MapWebUi(this WebApplication app)
    {
        ((IApplicationBuilder)app).Properties[HasAuthorization] = true;
        app.UseWhen(static http => http.GetEndpoint()?.Metadata.GetMetadata<IAntiforgeryMetadata>() is not null, static pages => pages.UseAntiforgery());
        app.Use(static (HttpContext http, RequestDelegate next) =>
        {
            if (http.Request.Path.StartsWithSegments("/ui"))
            {
                http.Response.Headers.ContentSecurityPolicy = OwnOnly;
                http.Response.Headers.CacheControl = "no-store";
            }

            return next(http);
        });
        app.UseCircuitEnd();
        app.Use(Viewer.NoteOrigin);
        // A build's static assets bring such a fallback. With this one, the answer does not depend on whether they are loaded.
        app.MapMethods("/{**path:file}", [HttpMethods.Get, HttpMethods.Head], TypedResults.NotFound().ExecuteAsync)
            .WithAccess(HttpAccess.Read).WithOrder(int.MaxValue - 1);
        app.MapLogin();
        app.MapDownload();
        app.Map("/master", static () => TypedResults.Redirect("/ui")).WithAccess(HttpAccess.Read).WithHelp("/", "The web UI, at /ui.");
        if (app.Services.GetRequiredService<WebOptions>().HasDashboard)
        {
            app.MapOrleansDashboard("/dashboard").WithAccess(HttpAccess.Change, [.. AclAction.Views, AclAction.AccessMesosLogs]);
        }
    }
}
