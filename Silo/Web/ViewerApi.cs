using System.Security.Claims;
using System.Text.Json;
using MesosOrleans.Api;
using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Security;
using MesosOrleans.Silo.Security.Http;
using Microsoft.AspNetCore.Http.HttpResults;

namespace MesosOrleans.Silo.Web;

/// <summary>Runs routes of <c>/v2</c> as the viewer, so that a page shows what the API would answer, and no more.</summary>
internal sealed class ViewerApi(IServiceProvider services, Viewer viewer, AuthorizationService acls, SiloIdentity? identity = null)
{
    public bool ShowsTeams => identity is not null;

    public bool ShowsUsers => identity is not null && acls.WorkOf(viewer.Principal).Check(AclAction.ManageAccess, null) is null;

    public static T Read<T>(IResult answer) =>
        JsonSerializer.Deserialize(((ContentHttpResult)answer).ResponseContent!, ApiJson.Of<T>())!;

    public HttpContext NewRequest(string method, string route)
    {
        var http = new DefaultHttpContext { RequestServices = services };
        if (viewer.Principal is { } name) http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, name)], "mesos"));
        http.Request.Method = method;
        http.Request.Path = route;
        return http;
    }

    public Task<(SecretAnswer[]? Rows, string? Refusal)> Secrets() =>
        List<SecretAnswer>("/v2/secrets", ResourceRights.OwnWork, request => request.Handler<SecretRoutes>().Answer());

    public async Task<(UserAnswer[]? Rows, string? Refusal)> Users() => identity is null
        ? (null, "Only a cluster that 'mesos init' has set up has users")
        : await List<UserAnswer>("/v2/users", ResourceRights.Managers, request => request.Handler<UserRoutes>().Answer());

    public async Task<(TeamAnswer[]? Rows, string? Refusal)> Teams() => identity is null
        ? (null, "Only a cluster that 'mesos init' has set up has teams")
        : await List<TeamAnswer>("/v2/teams", ResourceRights.OwnWork, request => request.Handler<TeamRoutes>().Answer());

    private async Task<(T[]? Rows, string? Refusal)> List<T>(string route, ResourceRights rights, Func<ApiRequest, Task<IResult>> handler)
    {
        if (!acls.AllowsEndpoint(viewer.Principal, route)) return (null, $"--acls restricts get_endpoints for {route}");

        var request = new ApiRequest(NewRequest(HttpMethods.Get, route));
        try
        {
            return await rights.Admits(request) ? (Read<T[]>(await handler(request)), null) : (null, "Log in again");
        }
        catch (ApiException e) when (e.Status == StatusCodes.Status403Forbidden)
        {
            return (null, e.Message);
        }
    }
}
