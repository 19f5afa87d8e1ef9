using System.Net;
using MesosOrleans.Cli.Transport;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace MesosOrleans.Tests.Unit.Cli.Transport;

internal static class FakeSilo
{
    public static async Task<WebApplication> Serve(RequestDelegate answer)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var app = builder.Build();
        app.Run(answer);
        await app.StartAsync();
        return app;
    }

    public static SiloTransport TransportTo(TimeProvider time, params WebApplication[] silos) =>
        new(new(string.Join(',', silos.Select(silo => silo.Urls.Single()))), null, null, time);
}
