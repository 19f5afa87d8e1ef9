using MesosOrleans.Web;

namespace MesosOrleans.Silo.Security;

/// <summary>
/// Closes the open streams of a removed or updated user. Its scheduler would otherwise keep getting offers that it cannot decline, and a
/// stream of events would go on with the former rights.
/// </summary>
internal sealed class UserStreams(SiloIdentity identity)
{
    private readonly Dictionary<HttpContext, (Authentication.Credential Login, long? Revision)> _open = [];

    public async Task Track(HttpContext http, RequestDelegate next)
    {
        if (http.Principal() is { } principal && identity.Find(principal) is { } login)
        {
            lock (_open) _open[http] = (login, identity.View.User(principal)?.Revision);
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
            // An operator who removes or updates its own user still gets the answer.
            var ended = _open.Where(one => !IsCurrent(one.Value.Login, one.Value.Revision) && !ChangesUser(one.Key.Request));
            foreach (var (http, _) in ended.ToList()) http.Abort();
        }
    }

    private static bool ChangesUser(HttpRequest request) => request.Method is "DELETE" or "PATCH";

    private bool IsCurrent(Authentication.Credential login, long? revision) =>
        identity.Find(login.Principal) == login && identity.View.User(login.Principal)?.Revision == revision;
}
