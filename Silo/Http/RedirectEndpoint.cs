using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

internal static class RedirectEndpoint
{
    public static void MapRedirect(this WebApplication app) =>
        app.Map("/master/redirect", static async (Leadership leadership, HttpResponse response) =>
                TypedResults.Redirect(await leadership.LeaderAddress(response), preserveMethod: true))
            .WithAccess(HttpAccess.Read)
            .WithHelp("/master/redirect", "Redirects (307) to the leader, or to this silo if it knows no leader.");
}
