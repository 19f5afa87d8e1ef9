using MesosOrleans.Authentication;
using MesosOrleans.Silo.Http;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>
/// The session of somebody who has logged in, in a browser. It is the same token that clients of the gateways have: every silo can check it without a key that all of them share. A silo that is shown one in
/// the second half of its life puts one of its own in its place.
/// </summary>
internal sealed class SessionCookie(AuthenticationService authentication, ISiloGateways cluster, TimeProvider time)
{
    public Login? Read(HttpContext http)
    {
        if (authentication.ClaimOf(http.Request.Cookies[Name]) is not { } claim)
        {
            return null;
        }

        if (claim.Expires - time.GetUtcNow() < SessionTokens.Lifetime / 2)
        {
            Write(http, authentication.Give(claim.Login));
        }

        return claim.Login;
    }

    public void Write(HttpContext http, SessionToken session) => http.Response.Cookies.Append(Name, session.Text, OptionsOf(http));

    public void Delete(HttpContext http) => http.Response.Cookies.Delete(Name, OptionsOf(http));

    // Cookies do not tell the ports of a host apart: two clusters on one machine have two names.
    private string Name => $"mesos-session-{cluster.ClusterId[..Math.Min(8, cluster.ClusterId.Length)]}";

    // Gone with the browser; and sooner if no page is open that renews it.
    private static CookieOptions OptionsOf(HttpContext http) => new() { HttpOnly = true, SameSite = SameSiteMode.Lax, Secure = http.Request.IsHttps, Path = "/" };
}
