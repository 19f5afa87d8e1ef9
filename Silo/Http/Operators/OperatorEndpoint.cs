using System.Text;
using MesosOrleans.AgentHost.Http.Operators;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Silo.Http.Maintenance;
using MesosOrleans.Silo.Http.Quota;
using MesosOrleans.Silo.Http.Reservations;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Web;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Http.Operators;

/// <summary>
/// The operator API of Mesos 1.x, <c>POST /api/v1</c>. Any silo answers it: none sends anybody to the leader. Checks in this order: what holds for all calls (<see cref="ApiCall"/>), what belongs to the
/// type (<see cref="MasterCallRules"/>), the form of the answer, who may.
/// </summary>
internal static class OperatorEndpoint
{
    public const string Path = "/master/api/v1";

    public static void MapOperators(this WebApplication app, ProcessCalls process) =>
        app.Map(Path, async (HttpContext http, HttpDoorService door, OperatorReads reads, OperatorWrites writes, OperatorStreams streams) =>
        {
            var call = await ApiCall.Read(http, MasterCallCodec.Instance, MasterCallRules.Objection);

            // The audit trail tells changes from reads by the call.
            http.Features.Set(call);
            if (call is not null
                && await ApiCall.Accepted(http) is { } format
                && await door.Admits(http, MasterCallRules.AccessTo(call.Type!.Value))
                && await ActionAuthorization.Admits(http, call))
            {
                await (call switch
                {
                    { OfProcess: { } type } => process.Answer(http, type, call, format),
                    _ when MasterCallRules.IsOperation(call.Type) =>
                        http.RequestServices.GetRequiredService<OperatorOperations>().Answer(http, call),
                    { Type: MasterCallType.Teardown } => writes.Teardown(http, call.Teardown!.FrameworkId),
                    { Type: MasterCallType.MarkAgentGone } => writes.MarkGone(http, call.MarkAgentGone!.SlaveId),
                    { Type: MasterCallType.UpdateWeights } => writes.SetWeights(http, call.UpdateWeights!.WeightInfos),
                    { Type: MasterCallType.GetQuota or MasterCallType.UpdateQuota or MasterCallType.SetQuota or MasterCallType.RemoveQuota }
                        => http.RequestServices.GetRequiredService<QuotaEndpoint>().AnswerCall(http, call, format),
                    { Type: MasterCallType.DrainAgent } => writes.Drain(http, call.DrainAgent!),
                    { Type: MasterCallType.DeactivateAgent } => writes.SetActive(http, call.DeactivateAgent!.SlaveId, false),
                    { Type: MasterCallType.ReactivateAgent } => writes.SetActive(http, call.ReactivateAgent!.SlaveId, true),
                    { Type: >= MasterCallType.GetMaintenanceStatus and <= MasterCallType.StopMaintenance } =>
                        http.RequestServices.GetRequiredService<ScheduleCalls>().Answer(http, call, format),
                    { Type: MasterCallType.Subscribe } => streams.Subscribe(http, format),
                    _ => Read(http, reads, call.Type!.Value, format),
                });
            }
        }).WithAccess(HttpAccess.Read).WithHelp(
            Path, "The operator API of Mesos 1.x, by POST: reads or changes the cluster. Example body: {\"type\": \"GET_STATE\"}.");

    private static async Task Read(HttpContext http, OperatorReads reads, MasterCallType type, MessageFormat format)
    {
        if (!OperatorReads.Knows(type))
        {
            await ApiCall.Refuse(http, StatusCodes.Status501NotImplemented, $"These masters do not know the call {Encoding.UTF8.GetString(MasterCallTypeNames.Of(type, v1: true))}");
        }
        else if (await reads.Answer(type, http.RequestAborted) is { } answer)
        {
            await ApiCall.Answer(http, MasterResponseCodec.Instance, answer, format);
        }
        else
        {
            http.Response.Headers.RetryAfter = "1";
            await ApiCall.Refuse(http, StatusCodes.Status503ServiceUnavailable, "Master has not finished recovery");
        }
    }
}
