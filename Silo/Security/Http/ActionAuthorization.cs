using System.Collections.Frozen;
using System.Collections.Immutable;
using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>
/// Enforces the ACL actions of Mesos 1.x on routes and operator calls, after <see cref="HttpDoorService"/> has admitted the request.
/// A request that was not authenticated has the principal ANY, as in Mesos.
/// </summary>
internal static class ActionAuthorization
{
    private static readonly FrozenDictionary<string, AclAction> ActionsByName = AclAction.All.ToFrozenDictionary(action => action.Name);

    public static void UseActionAuthorization(this WebApplication app) => app.Use((http, next) =>
    {
        var denied = Denied(http, ActionsOf(RouteAccess.Of(http.GetEndpoint()))) ?? Denied(http, ActionsOf(RouteAccess.OfMethod(http)));
        return denied is null ? next(http) : Refuse(http, denied);
    });

    /// <summary>Whether the call may go on. If not, the request is answered.</summary>
    public static async Task<bool> Admits(HttpContext http, MasterCall call)
    {
        if (Denied(http, ActionsOf(call)) is not { } action)
        {
            return true;
        }

        await Refuse(http, action);
        return false;
    }

    /// <summary>Whether the weights of all these roles may be changed. If not, the request is answered.</summary>
    public static async Task<bool> AdmitsWeights(HttpContext http, IEnumerable<string?> roles)
    {
        if (roles.All(role => Service(http).Allows(AclAction.UpdateWeights, http.Principal(), role)))
        {
            return true;
        }

        await Refuse(http, AclAction.UpdateWeights);
        return false;
    }

    /// <summary>Whether the principal may call machines sick, which can drain them.</summary>
    public static bool MayObserve(HttpContext http) => Denied(http, [AclAction.DrainAgents]) is null;

    /// <summary>Whether the principal may let repair erase volumes, which a roll could do as well.</summary>
    public static bool MayForgetVolumes(HttpContext http) => Denied(http, [AclAction.RunMachineActions]) is null;

    /// <summary>The facts without the flags, if <c>view_flags</c> hides them from the request's principal.</summary>
    public static SiloFacts VisibleTo(this SiloFacts silo, HttpContext http) =>
        Service(http).WouldAllow(AclAction.ViewFlags, http.Principal(), null)
            ? silo
            : silo with { ShownFlags = ImmutableDictionary<string, string>.Empty };

    /// <summary>Routes that filter their answers by this need no <c>view_*</c> action.</summary>
    public static ViewFilter ViewOf(HttpContext http) => Service(http).ViewOf(http.Principal());

    private static ImmutableArray<AclAction> ActionsOf(RouteAccess? route) =>
        route is null ? [] : ImmutableArray.CreateRange(route.Actions, name => ActionsByName[name]);

    private static ImmutableArray<AclAction> ActionsOf(MasterCall call) => call.Type switch
    {
        MasterCallType.GetFlags => [AclAction.ViewFlags],
        MasterCallType.SetLoggingLevel => [AclAction.SetLogLevel],
        MasterCallType.ListFiles or MasterCallType.ReadFile => [AclAction.AccessMesosLogs],
        MasterCallType.UpdateMaintenanceSchedule => [AclAction.UpdateSchedules],
        MasterCallType.StartMaintenance => [AclAction.StartMaintenances],
        MasterCallType.StopMaintenance => [AclAction.StopMaintenances],
        MasterCallType.MarkAgentGone => [AclAction.MarkAgentsGone],
        MasterCallType.DrainAgent when call.DrainAgent!.MarkGone => [AclAction.DrainAgents, AclAction.MarkAgentsGone],
        MasterCallType.DrainAgent => [AclAction.DrainAgents],
        MasterCallType.DeactivateAgent => [AclAction.DeactivateAgents],
        MasterCallType.ReactivateAgent => [AclAction.ReactivateAgents],
        _ => [],
    };

    private static AclAction? Denied(HttpContext http, ImmutableArray<AclAction> actions)
    {
        foreach (var action in actions)
        {
            if (!Service(http).AllowsAll(action, http.Principal()))
            {
                return action;
            }
        }

        return null;
    }

    private static AuthorizationService Service(HttpContext http) => http.RequestServices.GetRequiredService<AuthorizationService>();

    private static Task Refuse(HttpContext http, AclAction action) => ApiCall.Refuse(
        http, StatusCodes.Status403Forbidden, $"--acls restricts {action} for principal {http.Principal() ?? "(nobody)"}.\n");
}
