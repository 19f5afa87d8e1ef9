using MesosOrleans.Authorization;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Log;
using MesosOrleans.Silo.ReplicatedLog;
using MesosOrleans.Storage;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Http.HttpResults;

namespace MesosOrleans.Silo.Http;

/// <summary>Changes which replicas the registry's log has, for whom <c>--acls</c> allow <c>change_log</c> in so many words.</summary>
internal static partial class ReplicasEndpoint
{
    public const string Path = "/registrar(1)/replicas";

    private static readonly string Expected = $"expected the form change=CHANGE&replica=REPLICA in the body, with one of {string.Join(", ", EnsembleOrder.Changes)}";

    public static void MapReplicas(this WebApplication app) =>
        app.MapPost(Path, Answer).WithAccess(HttpAccess.Known).WithHelp(
            Path,
            "Adds, removes or resets a log replica, by POST, and answers when done. Needs a login and change_log in --acls.",
            $"A form in the body: change={string.Join('|', EnsembleOrder.Changes)}, replica=HOST:PORT/DATABASE or a connection string.");

    private static async Task<IResult> Answer(HttpContext http, FlagValues flags, AuthorizationService authorization, ILogger<EnsembleOrder> log)
    {
        if (!http.Request.HasFormContentType || await http.Request.ReadFormAsync(http.RequestAborted) is not { } form
            || form["change"] is not [{ } change] || !EnsembleOrder.Changes.Contains(change) || form["replica"] is not [{ Length: > 0 } replica])
        {
            return Refuse(StatusCodes.Status400BadRequest, Expected);
        }

        var principal = http.User.Identity!.Name!;
        try
        {
            var order = new EnsembleOrder(change, LogReplicasText.One.Parse(replica));
            http.Features.Set(new Audit.AuditNote($"replica={order.Name}"));
            if (!authorization.Allows(AclAction.ChangeLog, principal, order.Name))
            {
                return Refuse(StatusCodes.Status403Forbidden, $"no rule of --acls allows principal {principal} change_log for {order.Name}");
            }

            LogOrder(log, change, order.Name, principal);
            return TypedResults.Text((await order.Carry(flags, reason => LogWaits(log, change, order.Name, reason), http.RequestAborted)).ToJsonString(), "application/json");
        }
        catch (FormatException problem)
        {
            return Refuse(StatusCodes.Status400BadRequest, $"'replica': {problem.Message}");
        }
        catch (Exception problem) when (problem is EnsembleChangeException or StoreException or NoAnswerException or LogAbsentException or LogDivergedException)
        {
            return Refuse(StatusCodes.Status409Conflict, problem.Message);
        }
    }

    private static ContentHttpResult Refuse(int status, string reason) => TypedResults.Text(reason + "\n", statusCode: status);

    [LoggerMessage(4010, LogLevel.Information, "Log: {Change} replica {Replica}, as {Principal} wants")]
    private static partial void LogOrder(ILogger log, string change, string replica, string principal);

    [LoggerMessage(4011, LogLevel.Warning, "Log: to {Change} replica {Replica} waits: {Reason}")]
    private static partial void LogWaits(ILogger log, string change, string replica, string reason);
}
