using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Libprocess;
using MesosOrleans.MesosAgents;

namespace MesosOrleans.Silo.Libprocess;

internal static class LibprocessHosting
{
    public static void AddLibprocess(this IServiceCollection services, FlagValues flags, TlsIdentity? tls) => services
        .AddSingleton(new LibprocessOptions(LibprocessFlags.IsOn(flags), tls)
        {
            Downgrades = flags.Get(LibprocessFlags.Downgrade),
            Networks = flags.Get(LibprocessFlags.Networks) ?? [],
            MaxMessageBytes = Math.Max(LibprocessOptions.DefaultMaxMessageBytes, flags.Get(SiloFlags.MaxRequestBody)),
        })
        .AddSingleton<LibprocessTransport>()
        .AddSingleton<LibprocessMaster>()
        .AddSingleton<IPeerLinks, PeerLinks>()
        .AddSingleton<PeerAuthentication>()
        .AddSingleton<MesosAgentAdmission>()
        .AddSingleton<MesosAgentEndpoint>()
        .AddSingleton<IMesosAgentHost>(provider => provider.GetRequiredService<MesosAgentEndpoint>())
        .AddSingleton<DriverEndpoint>();

    public static void MapLibprocess(this WebApplication app)
    {
        PortSharing.Use(app);
        app.Services.GetRequiredService<PeerAuthentication>().Map();
        app.Services.GetRequiredService<DriverEndpoint>().Map();
        app.Services.GetRequiredService<MesosAgentEndpoint>().Map();
    }
}
