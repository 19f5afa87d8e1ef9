using System.Net;
using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Keeps pages of other sites from changing services and jobs, through the API or the web UI.</summary>
internal static class ChangeOrigin
{
    public static bool IsForeign(HttpContext http)
    {
        // A site can point its own name at a silo (DNS rebinding). Its page then looks like ours, but has no login.
        var (host, headers) = (http.Request.Host, http.Request.Headers);
        var isOwnName = IPAddress.TryParse(host.Host, out _) || host.Host == "localhost"
            || host.Host.Equals(http.RequestServices.GetRequiredService<SiloFacts>().Hostname, StringComparison.OrdinalIgnoreCase);
        return ForeignPage.Sent(host.Value, headers.Origin, headers["Sec-Fetch-Site"], mode: null, changes: true)
            || (headers.Origin.Count > 0 && http.Principal() is null && !isOwnName);
    }
}
