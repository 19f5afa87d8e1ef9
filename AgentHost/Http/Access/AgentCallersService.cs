using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Nested;
using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http.Access;

/// <summary>Whom an agent knows over HTTP.</summary>
/// <param name="IsOn"><c>--authenticate_http</c>.</param>
/// <param name="People">Of <c>--http_credentials</c>, who may everything; null: nobody.</param>
/// <param name="Own">The agent's credential, by which silos vouch for readers; null: none can.</param>
/// <param name="Scrapers">The logins of <c>--metrics_credentials</c>.</param>
internal sealed record AgentReaders(bool IsOn, CredentialsStore? People, Func<Credential>? Own, CredentialsStore? Scrapers)
{
    /// <summary>A name that is in both files counts as a scraper.</summary>
    public Credential? Find(string principal) =>
        Scrapers?.Current.GetValueOrDefault(principal) ?? People?.Current.GetValueOrDefault(principal);

    public bool IsAdministrator(string principal) =>
        Scrapers?.Current.ContainsKey(principal) is not true && People?.Current.ContainsKey(principal) is true;
}

/// <summary>Who asks an agent: by a secret (Basic) somebody of its own list, or by a pass of a silo (Bearer) somebody who may read.</summary>
internal sealed partial class AgentCallersService(
    AgentReaders readers, AgentService agent, ExecutorService executors, LimitInstruments instruments, TimeProvider time,
    ILogger<AgentCallersService> log, ExecutorCallers executorCallers, Machines.SiloClock siloClock, Teams.TeamDirectory teams)
    : IHttpCallers
{
    private readonly ShownSecrets _shown = new(readers.Find, time);

    public bool IsOn => readers.IsOn;

    public bool AdmitsOwner => !IsOn && readers.People is null;

    public bool Asks(HttpAccess? rule) => IsOn || rule is HttpAccess.Known;

    public async Task<string?> Find(HttpContext http)
    {
        string? header = http.Request.Headers.Authorization;
        if (BasicHeader.Read(header) is { } shown)
        {
            if (_shown.Check(shown, http.Connection.RemoteIpAddress) is not { } delay)
            {
                return shown.Principal;
            }

            instruments.RefusedSecrets.Add(1);
            // A name that is not known may be a secret in the wrong place.
            LogFailed(log, readers.Find(shown.Principal) is not null ? shown.Principal : "(unknown)");
            await Task.Delay(delay, time, http.RequestAborted);
            return null;
        }

        if (executorCallers.Find(http) is { } executor)
        {
            return executor.Principal;
        }

        // A silo has written the pass's expiry by its own clock.
        if (BearerHeader.Read(header) is not { } pass || readers.Own is not { } own || agent.Identity.Info.Id is not { } slave
            || AgentPass.Read(pass, own(), slave, siloClock.Now) is not { } reader)
        {
            return null;
        }

        http.Features.Set(reader.Views);
        http.Features.Set(new SandboxReader(
            reader, (sandbox, user) => executors.Read(machine => new AgentView(machine, reader.Views).HiddenBy(sandbox, user)),
            container => executors.Read(machine => new AgentView(machine, reader.Views).UserOf(container)), teams.UserWith, log));
        return reader.Principal;
    }

    /// <summary>Who has shown a pass may read: whether it may change something the silo has not said.</summary>
    public string? Denial(HttpContext http, HttpAccess access)
    {
        var route = RouteAccess.Of(http.GetEndpoint());
        if (BasicHeader.Read(http.Request.Headers.Authorization) is { } login)
        {
            return readers.IsAdministrator(login.Principal) || route is { AdmitsScrapers: true }
                ? null
                : "a login of --metrics_credentials reads only metrics";
        }

        if (ExecutorCallers.IsExecutor(http))
        {
            return access is HttpAccess.Read && route is { AdmitsExecutors: true } ? null : ExecutorCallers.OnlyChildren;
        }

        if (access is HttpAccess.Read || OwnerRequest.IsMarked(http))
        {
            return null;
        }

        LogRefused(log, http.User.Identity!.Name!, http.Request.Path);
        return "a pass is read-only; use a login from --http_credentials";
    }

    public bool IsExecutor(HttpContext http) => executorCallers.Find(http) is not null;

    public Task Challenge(HttpContext http)
    {
        // Until it has recovered, the agent cannot tell whose token this is.
        if (agent.RecoveryTime is null && BearerHeader.Read(http.Request.Headers.Authorization) is { Length: ExecutorSecrets.TokenLength })
        {
            return ApiCall.Refuse(http, StatusCodes.Status503ServiceUnavailable, "Agent has not finished recovery");
        }

        http.Response.Headers.WWWAuthenticate = "Basic realm=\"mesos-slave\"";
        var hint = BearerHeader.Read(http.Request.Headers.Authorization) is null
            ? ""
            : " The given token is not valid here. If the cluster key has just been replaced, try again in a minute.";
        return TypedResults.Text(
            "Authentication required. Use Basic authentication with a login from this agent's --metrics_credentials (for metrics) "
            + $"or --http_credentials, or a Bearer token from a master's /master/passes.{hint}\n",
            statusCode: StatusCodes.Status401Unauthorized).ExecuteAsync(http);
    }

    [LoggerMessage(640, LogLevel.Warning, "Principal {Principal} could not be authenticated over HTTP")]
    private static partial void LogFailed(ILogger log, string principal);

    [LoggerMessage(641, LogLevel.Warning, "Refused: principal {Principal}, action change, object {Object}: a pass is for reading")]
    private static partial void LogRefused(ILogger log, string principal, string @object);
}
