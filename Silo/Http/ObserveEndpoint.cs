using System.Text;
using MesosOrleans.Http;
using MesosOrleans.Machines;
using MesosOrleans.Silo.Http.Access;
using MesosOrleans.Silo.Http.Machines;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

/// <summary><c>/master/observe</c>.</summary>
internal static class ObserveEndpoint
{
    private static readonly ObserveJson Json = new(JsonAnswer.Options());

    public static void MapObserve(this WebApplication app) =>
        app.Map("/master/observe", Answer).WithHelp(
            "/master/observe",
            "Records what a monitor says about hosts, for repair. Without a principal of --credentials, it only echoes.",
            "A form: monitor=NAME, hosts=HOST,HOST…, level=OK|WARNING|UNKNOWN|ERROR, and optionally message=TEXT, ttl=DURATION.");

    private static async Task<IResult> Answer(
        HttpContext http, IGrainFactory grains, MachineSettings settings, HttpDoorService door, IHttpCallers callers)
    {
        using var reader = new StreamReader(http.Request.Body, Encoding.UTF8);
        var body = await reader.ReadToEndAsync(http.RequestAborted);
        if (ObserveForm.Read(body, out var problem) is not { } document)
        {
            return TypedResults.Text(problem, statusCode: StatusCodes.Status400BadRequest);
        }

        // Monitors written for Mesos 0.19 send no credentials, and still get their echo until the operator relies on them.
        if (settings.Repair != RepairMode.Act && http.Principal() is null && http.Request.Headers.Authorization.Count == 0)
        {
            http.Response.Headers.Warning = "299 - \"Not recorded: send a principal of --credentials\"";
            return JsonResult.Of(document, Json.ObserveDocument, jsonp: null);
        }

        if (!await door.Admits(http, HttpAccess.Known) || !await ActionAuthorization.AdmitsObservations(http))
        {
            return TypedResults.Empty;
        }

        if (!callers.May(http, HttpAccess.Change))
        {
            return MachinesEndpoints.Forbidden(http);
        }

        if (ObserveForm.ReadObservation(body, out problem) is not var (observation, lifetime))
        {
            return TypedResults.Text(problem, statusCode: StatusCodes.Status400BadRequest);
        }

        var unknown = await grains.Machines().Observe([.. document.Hosts.Select(host => host.Trim())], observation, lifetime);
        return JsonResult.Of(document with { UnknownHosts = unknown.IsEmpty ? null : unknown }, Json.ObserveDocument, jsonp: null);
    }
}
