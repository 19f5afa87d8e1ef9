using MesosOrleans.Api;
using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Silo.Http.Api;

namespace MesosOrleans.Silo.Services;

/// <summary>Serves <c>/v2/privileges</c>: what the tasks of each role may ask for although they do not run as root.</summary>
internal sealed partial class PrivilegeRoutes(
    ApiRequest request, RoleGrantStore store, AuthorizationService acls, ServiceAccess access, ILogger<PrivilegeRoutes> log)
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

        grant = grant with { Privileges = [.. grant.Privileges.Distinct()] };
        await store.Set(grant.Role, grant);
        return await Changed($"Role {grant.Role} has the privileges {string.Join(',', grant.Privileges)}.");
    }

    private async Task<IResult> Revoke(string role)
    {
        var isRemoved = await store.Set(role, null);
        var grants = await store.Read();
        var inherited = string.Concat(grants.OfPrivileges.Where(grant => grant.AppliesTo(role))
            .Select(grant => $" It still inherits {string.Join(',', grant.Privileges)} from role {grant.Role}."));
        if (!isRemoved) throw new ApiException(404, $"Role '{role}' has no privileges of its own.{inherited}");

        return await Changed($"Removed the privileges of role {role}. Its running tasks keep theirs.{inherited}");
    }

    private async Task<IResult> Changed(string change)
    {
        await request.Service<Security.RightsMemory>().Remember();
        LogChange(log, request.Principal ?? "(nobody)", change);
        return ApiRequest.Json(new MessageAnswer(change));
    }

    [LoggerMessage(7325, LogLevel.Information, "Principal {Principal}: {Change}")]
    private static partial void LogChange(ILogger log, string principal, string change);
}
