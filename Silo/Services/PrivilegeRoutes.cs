using MesosOrleans.Api;
using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Silo.Http.Api;

namespace MesosOrleans.Silo.Services;

/// <summary>Serves <c>/v2/privileges</c>: what the tasks of each role may ask for although they do not run as root.</summary>
internal sealed class PrivilegeRoutes(ApiRequest request, RoleGrantStore store, AuthorizationService acls, ServiceAccess access)
{
    public static Task<IResult> Answer(ApiRequest request) =>
        ActivatorUtilities.CreateInstance<PrivilegeRoutes>(request.Http.RequestServices, request).Route();

    private async Task<IResult> Route()
    {
        request.RefuseUnreadParameters();
        return (request.Method, request.Parts) switch
        {
            ("GET", []) => await List(),
            ("PUT", []) => await Allow(await request.Http.ReadBody<PrivilegeGrant>()),
            ("DELETE", [_, ..]) => await Revoke(string.Join('/', request.Parts)),
            _ => throw request.NoRoute(),
        };
    }

    private async Task<IResult> List()
    {
        var grants = await store.Read();
        var visible = grants.OfPrivileges.Where(grant => acls.WouldAllow(AclAction.ViewRoles, request.Principal, grant.Role));
        return ApiRequest.Json(visible.OrderBy(grant => grant.Role, StringComparer.Ordinal).ToArray());
    }

    private async Task<IResult> Allow(PrivilegeGrant grant)
    {
        if ((access.ValidateRole(grant.Role) ?? grant.Validate()) is { } problem) throw new ApiException(422, problem);

        await store.Set(grant.Role, grant);
        return ApiRequest.Json(new MessageAnswer($"Role {grant.Role} has the privileges {string.Join(',', grant.Privileges)}."));
    }

    private async Task<IResult> Revoke(string role)
    {
        if (!await store.Set(role, null)) throw new ApiException(404, $"Role '{role}' has no privileges");

        return ApiRequest.Json(new MessageAnswer($"Removed the privileges of role {role}. Its running tasks keep theirs."));
    }
}
