using System.Text.Json;
using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Web;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Http.Maintenance;

/// <summary><c>/maintenance/*</c> and <c>/machine/*</c> of Mesos 1.x: the older form of the <see cref="ScheduleCalls"/>.</summary>
internal static class ScheduleEndpoints
{
    public static void MapSchedule(this WebApplication app)
    {
        var calls = app.Services.GetRequiredService<ScheduleCalls>();
        Map("/master/maintenance/schedule", "Returns the maintenance schedule, or replaces it by POST.",
            MasterCallType.UpdateMaintenanceSchedule,
            async http => await Answer(http, MaintenanceScheduleCodec.Instance, await calls.ReadSchedule(http)))
            .WithAccess(HttpAccess.Read).WithAccessFor(HttpMethods.Post, HttpAccess.Known, AclAction.UpdateSchedules);
        Map("/master/maintenance/status", "Lists DRAINING machines with the frameworks' answers, and DOWN machines.", null,
            async http => await Answer(http, MaintenanceStatusCodec.Instance, await calls.ReadStatus(http)))
            .WithAccess(HttpAccess.Read);
        Map("/master/machine/down", "Shuts down the agents of scheduled machines, by POST of a JSON array of machines.",
            MasterCallType.StartMaintenance, null).WithAccess(HttpAccess.Known, AclAction.StartMaintenances);
        Map("/master/machine/up", "Ends the maintenance of DOWN machines, by POST of a JSON array of machines.",
            MasterCallType.StopMaintenance, null).WithAccess(HttpAccess.Known, AclAction.StopMaintenances);

        IEndpointConventionBuilder Map(string path, string help, MasterCallType? post, RequestDelegate? get) =>
            app.Map(path, http => http.Request.Method switch
            {
                "GET" when get is not null => get(http),
                "POST" when post is { } type => Post(http, type, calls),
                _ => RefuseMethod(http, get is null ? ["POST"] : post is null ? ["GET"] : ["GET", "POST"]),
            }).WithHelp(path, help);
    }

    private static Task Answer<T>(HttpContext http, MessageCodec<T> codec, T message) =>
        ApiCall.Answer(http, codec, message, MessageFormat.Json);

    private static async Task Post(HttpContext http, MasterCallType type, ScheduleCalls calls)
    {
        if (await Read(http, type) is { } call)
        {
            await calls.Change(http, call);
        }
    }

    private static async Task<MasterCall?> Read(HttpContext http, MasterCallType type)
    {
        var body = await http.ReadBytes();
        try
        {
            using var json = JsonRequest.Parse(body, http.Request.ContentType);
            return ScheduleBody.ToCall(type, json.RootElement);
        }
        catch (Exception e) when (e is JsonException or MessageException)
        {
            await ApiCall.Refuse(http, StatusCodes.Status400BadRequest, $"Failed to parse the body: {e.Message}");
            return null;
        }
    }

    private static Task RefuseMethod(HttpContext http, string[] allowed)
    {
        http.Response.Headers.Allow = string.Join(", ", allowed);
        return ApiCall.Refuse(http, StatusCodes.Status405MethodNotAllowed,
            $"Expecting one of {{ '{string.Join("', '", allowed)}' }}, but received '{http.Request.Method}'");
    }
}
