using MesosOrleans.Web;

namespace MesosOrleans.Silo.Security;

/// <summary>
/// Closes the open streams of a removed or updated user, and of an ended session. A scheduler would otherwise keep getting offers that it
/// cannot decline, and a stream of events would go on with the former rights.
/// </summary>
internal sealed class UserStreams(SiloIdentity identity, Authentication.AuthenticationService authentication)
{
    private readonly Dictionary<HttpContext, (Authentication.Credential Login, string? Rights, Authentication.Login? Session)> _open = [];

    public async Task Track(HttpContext http, RequestDelegate next)
    {
        if (http.Principal() is { } principal && identity.Find(principal) is { } login)
        {
            lock (_open) _open[http] = (login, RightsOf(principal), http.Features.Get<Authentication.Login>());
        }

        try
        {
            await next(http);
        }
        finally
        {
            // The server reuses the context afterwards.
            lock (_open) _open.Remove(http);
        }
    }

    public void CloseRemoved()
    {
        lock (_open)
        {
            // An operator who ends or changes its own login still gets the answer.
            var ended = _open.Where(one => !IsCurrent(one.Value.Login, one.Value.Rights) && !ChangesUser(one.Key.Request));
            foreach (var (http, _) in ended.ToList()) http.Abort();
            foreach (var (http, _) in _open.Where(one => IsLoggedOut(one.Key, one.Value.Session)).ToList()) http.Abort();
        }
    }

    private static bool ChangesUser(HttpRequest request) =>
        request.Method is "DELETE" or "PATCH" || request.Path == "/v2/key/rotate" || request.Path == "/v2/sso/groups";

    private bool IsLoggedOut(HttpContext http, Authentication.Login? session) =>
        session is not null && authentication.IsLoggedOut(session) && http.Request.Path != "/ui/logout";

    private bool IsCurrent(Authentication.Credential login, string? rights) =>
        identity.Find(login.Principal) == login && RightsOf(login.Principal) == rights;

    private string? RightsOf(string principal) => identity.View.User(principal) is { } user
        ? $"{user.Kind}\n{string.Join(' ', user.Roles)}\n{string.Join(' ', user.UnixUsers)}"
        : null;
}
