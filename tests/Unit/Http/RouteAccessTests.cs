using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MesosOrleans.Tests.Unit.Http;

public sealed class RouteAccessTests
{
    [Fact]
    public async Task A_route_that_declares_no_rights_is_closed_to_a_principal_who_may_do_everything()
    {
        var callers = new Callers(IsOn: true, "ops");

        Assert.Equal(403, await Status(callers, "GET"));
        Assert.Equal(204, await Status(callers, "GET", new RouteAccess(HttpAccess.Read)));
    }

    [Theory, InlineData("GET", 204), InlineData("PUT", 401), InlineData("put", 401)]
    public async Task A_method_with_rights_of_its_own_needs_a_login_where_the_route_needs_none(string method, int status)
    {
        object[] rights = [new RouteAccess(HttpAccess.Read), new MethodAccess("PUT", new(HttpAccess.Known))];

        Assert.Equal(status, await Status(new(IsOn: false, null), method, rights));
    }

    [Fact]
    public void The_shared_routes_name_actions_that_a_silo_knows() => Assert.Equal(
        [AclAction.ViewFlags.Name, AclAction.SetLogLevel.Name, AclAction.AccessMesosLogs.Name],
        (string[])[RouteAccess.ViewFlags, RouteAccess.SetLogLevel, RouteAccess.AccessMesosLogs]);

    private static async Task<int> Status(Callers callers, string method, params object[] metadata)
    {
        await using var services = new ServiceCollection().AddLogging().BuildServiceProvider();
        var http = new DefaultHttpContext { RequestServices = services, Request = { Method = method, Path = "/route" } };
        http.SetEndpoint(new Endpoint(null, new(metadata), "route"));
        await new HttpDoorService(callers, NullLogger<HttpDoorService>.Instance).Invoke(http, TypedResults.NoContent().ExecuteAsync);
        return http.Response.StatusCode;
    }

    private sealed record Callers(bool IsOn, string? Principal) : IHttpCallers
    {
        public bool Asks(HttpAccess? rule) => IsOn || rule is HttpAccess.Known;

        public Task<string?> Find(HttpContext http) => Task.FromResult(Principal);

        public string? Denial(HttpContext http, HttpAccess access) => null;

        public Task Challenge(HttpContext http) => TypedResults.Unauthorized().ExecuteAsync(http);
    }
}
