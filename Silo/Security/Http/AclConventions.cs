using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Declares the ACL actions of a silo's route, which <see cref="ActionAuthorization"/> then enforces.</summary>
internal static class AclConventions
{
    public static IEndpointConventionBuilder WithAccess(
        this IEndpointConventionBuilder route, HttpAccess access, params AclAction[] actions) => route.WithAccess(Of(access, actions));

    /// <summary>Declares what one method needs besides the rights of the whole route.</summary>
    public static IEndpointConventionBuilder WithAccessFor(
        this IEndpointConventionBuilder route, string method, HttpAccess access, params AclAction[] actions) =>
        route.WithMetadata(new MethodAccess(method, Of(access, actions)));

    private static RouteAccess Of(HttpAccess access, AclAction[] actions) => new(access, [.. actions.Select(action => action.Name)]);
}
