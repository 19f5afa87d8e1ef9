using System.Text;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Web;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Http.Operators;

/// <summary>
/// The operator API of Mesos 1.x on an agent, <c>POST /api/v1</c>. Checks in this order: what holds for all calls (<see cref="ApiCall"/>), what belongs to the type (<see cref="AgentCallRules"/>), the form of the
/// answer, who may.
/// </summary>
internal static class OperatorEndpoint
{
    private const string Path = "/slave(1)/api/v1";

    private const int Terminate = 15, Kill = 9;

    public static void MapOperators(this IEndpointRouteBuilder app, ProcessCalls process) =>
        app.Map(Path, async (HttpContext http, HttpDoorService door, IHttpCallers callers, OperatorReads reads, ContainerRunsService containers) =>
        {
            var exec = http.RequestServices.GetRequiredService<ExecEndpoint>();
            if (ExecEndpoint.IsStreamed(http))
            {
                await exec.ServeInput(http);
                return;
            }

            if (await ApiCall.Read(http, AgentCallCodec.Instance, AgentCallRules.Objection) is not { } call) return;
            if (exec.TryServe(http, call) is { } serving)
            {
                await serving;
            }
            else if (Nested.ExecutorCallers.IsExecutor(http))
            {
                await ApiCall.Refuse(http, StatusCodes.Status403Forbidden, $"The call is refused: {Nested.ExecutorCallers.OnlyChildren}");
            }
            else if (await ApiCall.Accepted(http) is { } format
                && await door.Admits(http, AgentCallRules.AccessTo(call.Type!.Value)))
            {
                await (call switch
                {
                    { OfProcess: { } type } => process.Answer(http, type, call, format),
                    { Type: AgentCallType.KillContainer } => End(http, callers, containers, call.KillContainer!),
                    { Type: AgentCallType.KillNestedContainer } => End(http, callers, containers, call.KillNestedContainer!),
                    { Type: AgentCallType.PruneImages } => ImagePruning.Serve(http, call.PruneImages),
                    _ => Read(http, reads, call, format),
                });
            }
        }).WithAccess(new RouteAccess(HttpAccess.Read) { AdmitsExecutors = true }).WithHelp(
            Path, "The operator API of Mesos 1.x, by POST: what is on this agent, and some changes. "
                + "The body is a call, such as {\"type\": \"GET_CONTAINERS\"}.");

    private static async Task Read(HttpContext http, OperatorReads reads, AgentCall call, MessageFormat format) =>
        await (await reads.Answer(call, AgentView.RightsOf(http)) is { } answer
        ? ApiCall.Answer(http, AgentResponseCodec.Instance, answer, format)
        : ApiCall.Refuse(http, StatusCodes.Status501NotImplemented, $"This agent does not know the call {Encoding.UTF8.GetString(AgentCallTypeNames.Of(call.Type!.Value, v1: true))}"));

    /// <summary>Ends a container from outside: what becomes of its tasks is as if it had ended by itself.</summary>
    private static Task End(HttpContext http, IHttpCallers callers, ContainerRunsService containers, ContainerCall call)
    {
        if (callers.Denial(http, HttpAccess.Change) is { } rule)
        {
            return ApiCall.Refuse(http, StatusCodes.Status403Forbidden, $"Principal {http.Principal()} may not end containers: {rule}");
        }

        if (call.Signal is not (null or Terminate or Kill))
        {
            return ApiCall.Refuse(http, StatusCodes.Status400BadRequest, $"Signal {call.Signal} cannot be sent to a container: expected {Terminate} (SIGTERM, and SIGKILL after some seconds) or {Kill} (SIGKILL)");
        }

        var id = new ContainerId(call.ContainerId.Value);
        if (containers.Find(id) is null)
        {
            return ApiCall.Refuse(http, StatusCodes.Status404NotFound, $"Container '{call.ContainerId}' cannot be found (or is already killed)");
        }

        containers.Kill(id, call.Signal == Terminate ? null : TimeSpan.Zero);
        return Task.CompletedTask;
    }
}
