using MesosOrleans.Web;

namespace MesosOrleans.Silo.Security;

/// <summary>Closes the open streams of a removed user. Its scheduler would otherwise keep getting offers that it cannot decline.</summary>
internal sealed class UserStreams(SiloIdentity identity)
{
    private readonly Dictionary<HttpContext, Authentication.Credential> _open = [];

    public async Task Track(HttpContext http, RequestDelegate next)
    {
        if (http.Principal() is { } principal && identity.Find(principal) is { } login)
        {
            lock (_open) _open[http] = login;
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
            // An operator who removes its own user still gets the answer.
            var ended = _open.Where(one => identity.Find(one.Value.Principal) != one.Value && one.Key.Request.Method != "DELETE");
            foreach (var (http, _) in ended.ToList()) http.Abort();
        }
    }
}
