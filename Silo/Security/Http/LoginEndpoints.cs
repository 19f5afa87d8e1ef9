using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Http.HttpResults;

namespace MesosOrleans.Silo.Security.Http;

/// <summary><c>/ui/login</c>, <c>/ui/logout</c>, and <c>/ui/session</c>, which an open page asks now and then so that its session goes on.</summary>
internal static class LoginEndpoints
{
    public static void MapLogin(this IEndpointRouteBuilder app)
    {
        app.MapGet(LoginPage.Path, static IResult (SiloFacts silo, IHttpCallers callers, string? to) =>
            callers.IsOn ? Page(silo, to, problem: null) : TypedResults.Redirect(LoginPage.Wanted(to))).WithAccess(HttpAccess.Open);
        app.MapPost(LoginPage.Path, LogIn).WithAccess(HttpAccess.Open);
        app.MapPost("/ui/logout", static IResult (HttpContext http, SessionCookie cookie) =>
        {
            if (IsForeign(http))
            {
                return Foreign();
            }

            cookie.Delete(http);
            return SeeOther(http, LoginPage.Path);
        }).WithAccess(HttpAccess.Open);
        app.MapGet("/ui/session", static () => TypedResults.NoContent()).WithAccess(HttpAccess.Read);
    }

    private static async Task<IResult> LogIn(HttpContext http, SiloFacts silo, AuthenticationService authentication, SessionCookie cookie, TimeProvider time)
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
            return Page(silo, form["to"], "The principal or the secret is wrong.");
        }

        cookie.Write(http, authentication.Succeed(shown.Principal));
        return SeeOther(http, LoginPage.Wanted(form["to"]));
    }

    private static ContentHttpResult Page(SiloFacts silo, string? to, string? problem) => TypedResults.Content(
        LoginPage.Render(silo.Cluster ?? "MesosOrleans", to, problem), "text/html; charset=utf-8",
        statusCode: problem is null ? StatusCodes.Status200OK : StatusCodes.Status401Unauthorized);

    private static StatusCodeHttpResult SeeOther(HttpContext http, string address)
    {
        http.Response.Headers.Location = address;
        return TypedResults.StatusCode(StatusCodes.Status303SeeOther);
    }

    private static bool IsForeign(HttpContext http) => ForeignPage.Sent(
        http.Request.Host.Value, http.Request.Headers.Origin.FirstOrDefault(), http.Request.Headers["Sec-Fetch-Site"].FirstOrDefault(), mode: null, changes: true);

    private static ContentHttpResult Foreign() => TypedResults.Text("The request was made by a page of another site.\n", statusCode: StatusCodes.Status403Forbidden);
}
