using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Maps the routes for joining, users, tokens, nodes, the CA and secrets.</summary>
internal static partial class TrustEndpoints
{
    private const string NotManaged = "This cluster was not set up by 'mesos init'; it takes logins from --credentials, "
        + "rights from --acls and certificates from --tls_cert";

    public static void MapTrust(this WebApplication app)
    {
        var identity = app.Services.GetService<SiloIdentity>();
        if (identity is not null)
        {
            app.Use(app.Services.GetRequiredService<UserStreams>().Track);
            app.Use((http, next) =>
            {
                http.Response.Headers[ApiHeaders.Trust] = identity.View.TrustTag;
                return next(http);
            });
        }

        MapOpen("/master/ca", "The CA certificates and silos of a cluster from 'mesos init'.",
            _ => Task.FromResult(ApiRequest.Json(identity!.View.Trust)));
        // The body of a join holds a token or a login.
        MapOpen("/master/join", "Takes the POST of a machine that joins with a token, or renews its certificate.",
            http => http.RequestServices.GetRequiredService<JoinEndpoint>().Answer(http));

        var managers = ResourceRights.Managers;
        if (identity is null) managers = managers with { Advice = NotManaged };
        app.MapV2("whoami", ResourceRights.OwnWork, "The caller's name, kind, roles and Unix users.", UserRoutes.WhoAmI);
        app.MapV2("users", managers, "Users: GET, POST, and PATCH and DELETE of /NAME.", request => Managed<UserRoutes>(request).Answer());
        app.MapV2(
            "teams", managers with { IsReadByAll = true }, "Teams: GET, POST, and GET and DELETE of /NAME.",
            request => Managed<TeamRoutes>(request).Answer());
        app.MapV2("tokens", managers, "Join tokens: GET, POST, and DELETE of /ID.", request => Managed<TokenRoutes>(request).Answer());
        app.MapV2(
            "nodes", managers, "Joined machines: GET, GET and DELETE of /ID, and POST /ID/retire.",
            request => Managed<NodeRoutes>(request).Answer());
        app.MapV2("ca", managers, "The CAs: GET, and POST /rotate.", request => Managed<AuthorityRoutes>(request).Answer());
        app.MapV2("key", managers, "The cluster key's ID: GET, and POST /rotate.", request => Managed<ClusterKeyRoutes>(request).Answer());
        app.MapV2(
            "sso", managers, "Single sign-on: GET, PATCH and DELETE, PUT /groups, and DELETE /groups?name=GROUP.",
            request => Managed<SignOn.SignOnRoutes>(request).Answer());
        app.MapV2(
            "certificates", ResourceRights.OwnWork, "POST signs a client certificate for a C# scheduler.",
            request => Managed<AuthorityRoutes>(request).IssueToClient());
        app.MapV2(
            "secrets", ResourceRights.OwnWork with { ForOperators = new("/v2/secrets/rotate-key", "change the key", HttpMethods.Post) },
            "Secrets, without values: GET, PUT and DELETE of /NAME?role=ROLE, and POST /rotate-key.",
            request => request.Handler<SecretRoutes>().Answer());

        void MapOpen(string path, string help, Func<HttpContext, Task<IResult>> handler) => app.Map(path, async http =>
            await (identity is null ? TypedResults.Text(NotManaged, statusCode: 409) : await handler(http)).ExecuteAsync(http))
            .WithAccess(HttpAccess.Open).WithHelp(path, help);

        T Managed<T>(ApiRequest request) => identity is null ? throw new ApiException(409, NotManaged) : request.Handler<T>();
    }

    /// <summary>Logs who made a change, and waits until it holds on every silo. Returns the text for the user.</summary>
    public static async Task<MessageAnswer> Publish(this ApiRequest request, string text)
    {
        LogChange(request.Service<ILogger<AccessStore>>(), request.Principal ?? "(nobody)", text);
        await request.Service<RightsMemory>().Remember();
        return new(await request.Service<SiloSyncService>().Spread() ? text : $"{text} A silo has not confirmed this yet.");
    }

    [LoggerMessage(7322, LogLevel.Information, "Principal {Principal}: {Change}")]
    private static partial void LogChange(ILogger log, string principal, string change);
}
