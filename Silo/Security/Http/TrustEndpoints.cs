using System.Text.Json;
using System.Text.Json.Serialization;
using MesosOrleans.Api;
using MesosOrleans.Authorization;
using MesosOrleans.Services.Marathon;
using MesosOrleans.Silo.Http.Marathon;
using MesosOrleans.Silo.Http.Quota;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Maps the routes for joining, users, tokens, nodes, the CA and secrets.</summary>
internal static partial class TrustEndpoints
{
    private const string NotManaged = "This cluster was not set up by 'mesos init'; it takes logins from --credentials, "
        + "rights from --acls and certificates from --tls_cert";

    private static readonly JsonSerializerOptions Strict = new(ApiJson.Default.Options)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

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
            _ => Task.FromResult(MarathonRequest.Json(identity!.View.Trust)));
        MapOpen("/master/join", "Takes the POST of a machine that joins with a token, or renews its certificate.",
            http => http.RequestServices.GetRequiredService<JoinEndpoint>().Answer(http));
        MapManaged("users", "Users: GET, POST, and DELETE of /NAME.", (request, store) => new UserRoutes(request, store).Answer());
        MapManaged("tokens", "Join tokens: GET, POST, and DELETE of /ID.", (request, store) => new TokenRoutes(request, store).Answer());
        MapManaged("nodes", "Joined machines: GET, and DELETE of /ID.", (request, store) => new NodeRoutes(request, store).Answer());
        MapManaged("ca", "The CAs: GET, and POST /rotate.", (request, store) => new AuthorityRoutes(request, store).Answer());
        app.MapV2("certificates", "POST signs a client certificate for a C# scheduler.",
            request => new AuthorityRoutes(request, StoreOf(request)).IssueToClient());
        app.MapV2("secrets", "Secrets, without values: GET, PUT and DELETE of /NAME?role=ROLE, and POST /rotate-key.",
            request => new SecretRoutes(request).Answer());

        void MapOpen(string path, string help, Func<HttpContext, Task<IResult>> handler) => app.Map(path, async http =>
            await (identity is null ? TypedResults.Text(NotManaged, statusCode: 409) : await handler(http)).ExecuteAsync(http))
            .WithHelp(path, help);

        void MapManaged(string name, string help, Func<MarathonRequest, AccessStore, Task<IResult>> handler) => app.MapV2(name, help, one =>
        {
            var acls = one.Service<AuthorizationService>();
            return acls.Refuse(acls.WorkOf(one.Principal).Check(AclAction.ManageAccess, null)) is { } denial
                ? throw new MarathonException(403, $"Not authorized: {denial}. {(identity is null ? NotManaged : "Ask an operator")}")
                : handler(one, StoreOf(one));
        });
    }

    public static async Task<T> ReadBody<T>(this HttpContext http)
    {
        try
        {
            using var body = JsonRequest.Parse(await JsonExchange.ReadBody(http), http.Request.ContentType);
            return body.Deserialize<T>(Strict) ?? throw new JsonException();
        }
        catch (JsonException e)
        {
            // The parser's message could quote a secret.
            var fields = string.Join(", ", ApiJson.Of<T>().Properties.Select(one => one.Name));
            throw new MarathonException(400, $"The body is not valid at {e.Path ?? "$"}: expected a JSON object with {fields}");
        }
    }

    /// <summary>Logs who made a change, and waits until it holds on every silo. Returns the text for the user.</summary>
    public static async Task<MessageAnswer> Publish(this MarathonRequest request, string text)
    {
        LogChange(request.Service<ILogger<AccessStore>>(), request.Principal ?? "(nobody)", text);
        return new(await request.Service<SiloSyncService>().Spread() ? text : $"{text} A silo has not confirmed this yet.");
    }

    private static AccessStore StoreOf(MarathonRequest request) =>
        request.Http.RequestServices.GetService<AccessStore>() ?? throw new MarathonException(409, NotManaged);

    [LoggerMessage(7322, LogLevel.Information, "Principal {Principal}: {Change}")]
    private static partial void LogChange(ILogger log, string principal, string change);
}
