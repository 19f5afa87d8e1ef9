using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

internal static class HealthEndpoint
{
    /// <summary>Who asks whether the silo lives is not kept waiting by a registrar that does not answer.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    public static void MapHealth(this WebApplication app) =>
        app.Map("/master/health", async (Leadership leadership) =>
        {
            await leadership.Refresh(Patience);
            return Results.Text(leadership.Trouble is { } trouble ? $"{trouble}\n" : "");
        })
        .WithAccess(RouteAccess.Public)
        .WithHelp("/master/health", "Answers 200 on any running silo. If agents cannot be admitted now, the body says why.");
}
