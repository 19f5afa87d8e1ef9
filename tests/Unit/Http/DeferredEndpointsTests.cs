using MesosOrleans.Http;
using MesosOrleans.Silo.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace MesosOrleans.Tests.Unit.Http;

public sealed class DeferredEndpointsTests
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task Endpoints_are_mapped_once_and_every_caller_of_Load_then_finds_them(bool hasRoutedBefore)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRoutingCore();
        await using var app = builder.Build();
        var mapped = 0;
        var deferred = new DeferredEndpoints(app, new(HttpAccess.Read), routes =>
        {
            Interlocked.Increment(ref mapped);
            routes.Map("/late", TypedResults.NoContent().ExecuteAsync);
        });
        var pipeline = ((IApplicationBuilder)app).New().UseRouting().UseEndpoints(routes => routes.DataSources.Add(deferred)).Build();
        if (hasRoutedBefore)
        {
            Assert.Equal(404, await Status());
        }

        var statuses = await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            await deferred.Load();
            return await Status();
        }));

        Assert.All(statuses, status => Assert.Equal(204, status));
        Assert.Equal(1, mapped);

        async Task<int> Status()
        {
            var http = new DefaultHttpContext { RequestServices = app.Services, Request = { Path = "/late" } };
            await pipeline(http);
            return http.Response.StatusCode;
        }
    }
}
