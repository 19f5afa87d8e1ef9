using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

internal static partial class RegistryEndpoint
{
    /// <summary>A registrar that does not answer by then is recovering, or waits for a quorum.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly RegistryJson Json = new(new(RegistryJson.Default.Options) { Encoder = JsonAnswer.Options().Encoder });

    public static void MapRegistry(this WebApplication app) =>
        app.Map("/registrar(1)/registry", static async Task<IResult> (IGrainFactory grains, TimeProvider time, ILogger<RegistryDocument> log, string? jsonp) =>
            JsonResult.ProblemOf(jsonp) ?? JsonResult.Of(await Read(grains, time, log), Json.RegistryDocument, jsonp))
            .WithAccess(HttpAccess.Read, AclAction.ViewFrameworks, AclAction.ViewRoles).WithHelp(
                "/registrar(1)/registry",
                "The registry: the leading master and the admitted agents. It is {} until recovery ends.",
                "jsonp=NAME: wraps the answer in NAME(...);");

    private static async Task<RegistryDocument> Read(IGrainFactory grains, TimeProvider time, ILogger log)
    {
        try
        {
            return RegistryDocuments.Of(await grains.Registrar().Read().WaitAsync(Patience, time));
        }
        catch (Exception e)
        {
            NotRecovered(log, e);
            return RegistryDocuments.NotRecovered;
        }
    }

    [LoggerMessage(4004, LogLevel.Information, "The registry is not shown: the registrar does not answer")]
    private static partial void NotRecovered(ILogger log, Exception reason);
}
