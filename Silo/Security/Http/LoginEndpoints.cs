using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Silo.Security.SignOn;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Http.HttpResults;

namespace MesosOrleans.Silo.Security.Http;

/// <summary><c>/ui/login</c>, <c>/ui/logout</c>, and <c>/ui/session</c>, which an open page asks now and then so that its session goes on.</summary>
internal static class LoginEndpoints
{
    public static void MapLogin(this IEndpointRouteBuilder app)
    {
        app.MapGet(LoginPage.Path, static IResult (HttpContext http, IHttpCallers callers, string? to) =>
            callers.IsOn ? Page(http, to, problem: null, StatusCodes.Status200OK) : TypedResults.Redirect(LoginPage.Wanted(to)))
            .WithAccess(HttpAccess.Open);
        app.MapPost(LoginPage.Path, LogIn).WithAccess(HttpAccess.Open);
        app.MapPost("/ui/logout", LogOut).WithAccess(HttpAccess.Open);
        app.MapGet("/ui/session", static () => TypedResults.NoContent()).WithAccess(HttpAccess.Read);
        MapSignOn(app, LoginPage.SignOnPath, static (flow, http) => flow.Begin(http, LoginPage.Wanted(http.Request.Query["to"])));
        MapSignOn(app, LoginPage.CodePath, static (flow, http) => flow.Begin(http, page: null));
        MapSignOn(app, LoginPage.CallbackPath, static (flow, http) => flow.Finish(http));
    }

    public static string ClusterName(HttpContext http) => http.RequestServices.GetRequiredService<SiloFacts>().Cluster ?? "MesosOrleans";

    /// <summary>With <paramref name="wantsCode"/>, the link to the provider leads to a code for <c>mesos login</c>.</summary>
    public static ContentHttpResult Page(HttpContext http, string? to, string? problem, int status, bool wantsCode = false)
    {
        var hasProvider = http.RequestServices.GetService<SiloIdentity>()?.View.State.SignOn?.Provider is not null;
        var link = wantsCode ? LoginPage.CodePath : LoginPage.SignOnAddressFor(to);
        var page = LoginPage.Render(ClusterName(http), to, problem, hasProvider ? link : null);
        return TypedResults.Content(page, "text/html; charset=utf-8", statusCode: status);
    }

    public static StatusCodeHttpResult SeeOther(HttpContext http, string address)
    {
        http.Response.Headers.Location = address;
        return TypedResults.StatusCode(StatusCodes.Status303SeeOther);
    }

    private static void MapSignOn(IEndpointRouteBuilder app, string path, Func<SignOnFlow, HttpContext, Task<IResult>> step)
    {
        RequestDelegate answer = async http =>
        {
            var result = http.RequestServices.GetService<SignOnFlow>() is { } flow
                ? await step(flow, http)
                : TypedResults.Text("Single sign-on needs a cluster from 'mesos init'.\n", statusCode: StatusCodes.Status404NotFound);
            await result.ExecuteAsync(http);
        };
        app.MapGet(path, answer).WithAccess(HttpAccess.Open);
    }

    private static async Task<IResult> LogIn(
        HttpContext http, AuthenticationService authentication, SessionCookie cookie, TimeProvider time)
    {
        // A page of another site must not log somebody in as somebody else.
        if (IsForeign(http))
        {
            return Foreign();
        }

        if (!http.Request.HasFormContentType)
        {
            return TypedResults.Text("Expected the form principal=NAME&secret=SECRET in the body.\n", statusCode: StatusCodes.Status400BadRequest);
        }

        var form = await http.Request.ReadFormAsync(http.RequestAborted);
        var shown = new Credential(form["principal"].ToString(), form["secret"].ToString());
        if (authentication.Check(shown, http.Connection.RemoteIpAddress) is { } delay)
        {
            await Task.Delay(delay, time, http.RequestAborted);
            return Page(http, form["to"], "The principal or the secret is wrong.", StatusCodes.Status401Unauthorized);
        }

        cookie.Begin(http, shown.Principal);
        return SeeOther(http, LoginPage.Wanted(form["to"]));
    }

    private static async Task<IResult> LogOut(HttpContext http, SessionCookie cookie)
    {
        if (IsForeign(http))
        {
            return Foreign();
        }

        try
        {
            await cookie.End(http);
            return SeeOther(http, LoginPage.Path);
        }
        catch (Exception e)
        {
            // The cookie stays, because only its owner can repeat the logout.
            return TypedResults.Text(
                $"You may still be logged in, because the logout was not stored: {e.Message}\nReload this page to try again.\n",
                statusCode: StatusCodes.Status503ServiceUnavailable);
        }
    }

    private static bool IsForeign(HttpContext http) => ForeignPage.Sent(
        http.Request.Host.Value, http.Request.Headers.Origin.FirstOrDefault(), http.Request.Headers["Sec-Fetch-Site"].FirstOrDefault(), mode: null, changes: true);

    private static ContentHttpResult Foreign() => TypedResults.Text("The request was made by a page of another site.\n", statusCode: StatusCodes.Status403Forbidden);
}
