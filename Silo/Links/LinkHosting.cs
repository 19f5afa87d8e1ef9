using System.Diagnostics.Metrics;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Http;
using MesosOrleans.Links;
using MesosOrleans.Silo.Security;
using MesosOrleans.Web;
using OpenTelemetry.Metrics;

namespace MesosOrleans.Silo.Links;

internal static class LinkHosting
{
    public static void AddLinks(this IServiceCollection services, TlsIdentity? tls)
    {
        services.AddSingleton<LinkHub>();
        services.AddSingleton<LinkAuthenticator>();
        services.AddSingleton<LinkRelayClient>();
        services.AddSingleton<RelayServices>();
        services.AddSingleton<LinkEndpoint>();
        services.AddSingleton(provider => new LinkTrust(tls, provider.GetService<SiloIdentity>()));
        services.AddSingleton(MakeInstruments);
        services.AddGrainService<LinkRelayService>();
        services.AddHostedService<LinkWatchService>();
        services.AddHostedService<LinkBalanceService>();
    }

    /// <summary>The route is open, because an agent logs in on the link, and each of its calls passes the grains' door.</summary>
    public static void MapLinks(this WebApplication app)
    {
        var pipeline = ((IEndpointRouteBuilder)app).CreateApplicationBuilder();
        pipeline.UseWebSockets();
        pipeline.Run(http => http.RequestServices.GetRequiredService<LinkEndpoint>().Answer(http));
        var access = new RouteAccess(HttpAccess.Open)
        {
            OtherUsers = app.Services.GetRequiredService<AuthenticationSettings>().Slaves ? OtherUsers.Admitted : OtherUsers.Refused,
            RefusalHeader = LinkProtocol.RefusalHeader,
        };
        app.Map(LinkProtocol.Path, pipeline.Build()).WithAccess(access).WithHelp(
            LinkProtocol.Path, "The WebSocket over which an agent speaks to the masters.");
    }

    private static LinkInstruments MakeInstruments(IServiceProvider services)
    {
        // The provider must exist first, so that it hears the zeros.
        _ = services.GetRequiredService<MeterProvider>();
        var hub = services.GetRequiredService<LinkHub>();
        return new(services.GetRequiredService<IMeterFactory>(), () => hub.Count);
    }
}
