using System.Security.Claims;
using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Services;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Changes that need ownership of all work, and <c>change_endpoints</c> for a path.</summary>
/// <param name="Path">The object of <c>change_endpoints</c>.</param>
/// <param name="Deed">Completes the sentence "Only an operator may".</param>
/// <param name="Method">The one method that makes such a change. Null means every method but GET.</param>
internal sealed record OperatorChange(string Path, string Deed, string? Method = null);

/// <summary>
/// What a resource below <c>/v2</c> needs. Every method but GET also needs a login where frameworks need one, and the right to launch
/// some task.
/// </summary>
internal sealed record ResourceRights(HttpAccess Access)
{
    /// <summary>The answers leave out hidden work, and a change needs ownership of the work or role that it names.</summary>
    public static readonly ResourceRights OwnWork = new(HttpAccess.Read);

    /// <summary>For users, tokens, machines and keys.</summary>
    public static readonly ResourceRights Managers = new(HttpAccess.Read) { Action = AclAction.ManageAccess };

    /// <summary>An action that every method needs.</summary>
    public AclAction? Action { get; init; }

    /// <summary>Only a change needs <see cref="Action"/>. The answers leave out what is hidden.</summary>
    public bool IsReadByAll { get; init; }

    /// <summary>Tells a principal that lacks <see cref="Action"/> what to do.</summary>
    public string Advice { get; init; } = "Ask an operator";

    public OperatorChange? ForOperators { get; init; }

    /// <summary>False if the request has been answered with a challenge.</summary>
    /// <exception cref="ApiException">The principal lacks a right.</exception>
    public async Task<bool> Admits(ApiRequest request)
    {
        if (request.IsChange)
        {
            if (!await Authenticate(request)) return false;
            DemandLaunch(request);
            DemandOperator(request);
        }

        if (request.IsChange || !IsReadByAll) DemandAction(request);
        return true;
    }

    private static async Task<bool> Authenticate(ApiRequest request)
    {
        var http = request.Http;
        if (!await request.Service<HttpDoorService>().Admits(http, HttpAccess.Framework)) return false;

        // The ACLs also apply where a login is optional.
        var hasOptionalLogin = request.Principal is null && http.Request.Headers.Authorization.Count > 0;
        if (hasOptionalLogin && await request.Service<IHttpCallers>().Find(http) is { } name)
        {
            http.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], "mesos"));
        }

        return true;
    }

    private static void DemandLaunch(ApiRequest request)
    {
        if (ChangeOrigin.IsForeign(request.Http)) throw new ApiException(403, "The request was made by a page of another site");
        if (request.Principal is not null && request.Service<IHttpCallers>().Denial(request.Http, HttpAccess.Read) is { } denial)
        {
            throw new ApiException(403, denial);
        }

        if (request.Service<ServiceAccess>().ReaderRefusal(request.Principal) is { } refusal) throw new ApiException(403, refusal);
    }

    private void DemandOperator(ApiRequest request)
    {
        if (ForOperators is not { } change) return;
        if (change.Method is not null && change.Method != request.Method) return;

        var acls = request.Service<AuthorizationService>();
        var rights = acls.WorkOf(request.Principal);
        if (acls.Refuse(rights.ToChangeAll() ?? rights.Check(AclAction.ChangeEndpoints, change.Path)) is { } denial)
        {
            throw new ApiException(403, $"Only an operator may {change.Deed}: {denial}");
        }
    }

    private void DemandAction(ApiRequest request)
    {
        if (Action is null) return;

        var acls = request.Service<AuthorizationService>();
        if (acls.Refuse(acls.WorkOf(request.Principal).Check(Action, null)) is { } denial)
        {
            throw new ApiException(403, $"Not authorized: {denial}. {Advice}");
        }
    }
}
