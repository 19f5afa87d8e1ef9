using MesosOrleans.Authentication;
using MesosOrleans.FileTrees;
using Microsoft.AspNetCore.Http.HttpResults;

namespace MesosOrleans.AgentHost.Http;

/// <summary>Who reads by a pass, and whose sandboxes. It stands among the features of a request; who asks without one may read all that there is.</summary>
internal sealed partial class SandboxReader(
    AgentReader reader, Func<SandboxAddress, string, string?> hiddenBy, Func<string, string?> userOf, Func<uint, string?> teamUserOf,
    ILogger log)
{
    /// <summary>Null: the file may be read. Otherwise the answer.</summary>
    public static IResult? Refuse(HttpContext http, SandboxAddress file) => http.Features.Get<SandboxReader>()?.Refuse(file);

    public static bool Shows(HttpContext http, SandboxAddress file) => http.Features.Get<SandboxReader>()?.Denial(file) is null;

    private (string Action, string Subject)? Denial(SandboxAddress file)
    {
        if (file.Sandbox is null)
        {
            return reader.Views.HidesAny ? ("view_tasks or another view_* action", "the agent's log, which names all tasks") : null;
        }

        // It belongs to the user that the task runs as; what is in it may be anybody's.
        if (FileStatusStore.Behind(file.Sandbox) is not { } sandbox)
        {
            return null;
        }

        // Root has it until the launch, and keeps it if the launch fails.
        var intended = sandbox.UserId == 0 ? userOf(new DirectoryInfo(file.Sandbox).LinkTarget ?? Path.GetFileName(file.Sandbox)) : null;
        var user = intended ?? teamUserOf(sandbox.UserId) ?? new FileOwnerClient().User(sandbox.UserId);
        var action = !reader.Sandboxes.Allow(user) ? "access_sandboxes" : reader.Views.HidesAny ? hiddenBy(file, user) : null;
        return action is null ? null : (action, $"the sandboxes of user {user}");
    }

    private ContentHttpResult? Refuse(SandboxAddress file)
    {
        if (Denial(file) is not var (action, subject))
        {
            return null;
        }

        LogRefused(log, reader.Principal, action, subject);

        // The owner of a sandbox may be a user of another team.
        var named = file.Sandbox is not null && reader.Views.HidesAny ? "this sandbox" : subject;
        return TypedResults.Text(
            $"Principal {reader.Principal} may not read {named}: --acls restricts {action}.\n",
            statusCode: StatusCodes.Status403Forbidden);
    }

    [LoggerMessage(623, LogLevel.Warning, "Refused by --acls of the masters: principal {Principal}, action {Action}, object {Subject}")]
    private static partial void LogRefused(ILogger log, string principal, string action, string subject);
}
