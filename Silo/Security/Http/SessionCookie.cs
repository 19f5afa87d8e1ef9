using MesosOrleans.Authentication;
using MesosOrleans.Silo.Http;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>
/// The session of somebody who has logged in, in a browser. It is the same token that clients of the gateways have: every silo can check it without a key that all of them share. A silo that is shown one in
/// the second half of its life puts one of its own in its place.
/// </summary>
internal sealed class SessionCookie(
    AuthenticationService authentication, ISiloGateways cluster, LogoutStore logouts, SiloSyncService sync, TimeProvider time)
{
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(15);

    public Login? Read(HttpContext http)
    {
        if (authentication.ClaimOf(http.Request.Cookies[Name]) is not { } claim || AuthenticationService.WebLoginOf(claim.Login) is null)
        {
            return null;
        }

        if (claim.Expires - time.GetUtcNow() < SessionTokens.Lifetime / 2)
        {
            Write(http, authentication.Give(claim.Login));
        }

        return claim.Login;
    }

    /// <summary>Starts the session of a principal who has just logged in.</summary>
    public void Begin(HttpContext http, string principal) => Write(http, authentication.SucceedInBrowser(principal));

    /// <summary>Ends the login on all silos, with every copy and renewal of its cookie.</summary>
    public async Task End(HttpContext http)
    {
        var login = authentication.LoginIn(http.Request.Cookies[Name] ?? "");
        if (login is not null && AuthenticationService.WebLoginOf(login) is { } web)
        {
            await logouts.End(login.Principal, web).WaitAsync(StoreTimeout, time);
            await sync.Spread();
        }

        http.Response.Cookies.Delete(Name, OptionsOf(http));
    }

    private void Write(HttpContext http, SessionToken session) => http.Response.Cookies.Append(Name, session.Text, OptionsOf(http));

    // Cookies do not tell the ports of a host apart: two clusters on one machine have two names.
    private string Name => $"mesos-session-{cluster.ClusterId[..Math.Min(8, cluster.ClusterId.Length)]}";

    // Gone with the browser; and sooner if no page is open that renews it.
    private static CookieOptions OptionsOf(HttpContext http) => new() { HttpOnly = true, SameSite = SameSiteMode.Lax, Secure = http.Request.IsHttps, Path = "/" };
}
