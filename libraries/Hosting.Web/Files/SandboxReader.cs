using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Authentication;
using Microsoft.AspNetCore.Http.HttpResults;

namespace MesosOrleans.AgentHost.Http;

/// <summary>Who reads by a pass, and whose sandboxes. It stands among the features of a request; who asks without one may read all that there is.</summary>
internal sealed partial class SandboxReader(AgentReader reader, ILogger log)
{
    /// <summary>Null: the file may be read. Otherwise the answer.</summary>
    public static IResult? Refuse(HttpContext http, SandboxAddress file) => http.Features.Get<SandboxReader>()?.Refuse(file);

    private ContentHttpResult? Refuse(SandboxAddress file)
    {
        // It belongs to the user that the task runs as; what is in it may be anybody's.
        if (file.Sandbox is null || FileStatusStore.Behind(file.Sandbox) is not { } sandbox)
        {
            return null;
        }

        var user = new FileOwnerClient().User(sandbox.UserId);
        if (reader.Sandboxes.Allow(user))
        {
            return null;
        }

        LogRefused(log, reader.Principal, user);
        return TypedResults.Text($"Principal {reader.Principal} may not read the sandboxes of user {user}.\n", statusCode: StatusCodes.Status403Forbidden);
    }

    [LoggerMessage(622, LogLevel.Warning, "Refused by --acls of the masters: principal {Principal}, action access_sandboxes, object {User}")]
    private static partial void LogRefused(ILogger log, string principal, string user);
}
