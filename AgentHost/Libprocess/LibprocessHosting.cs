using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol.Libprocess;

namespace MesosOrleans.AgentHost.Libprocess;

internal static class LibprocessHosting
{
    public static IServiceCollection AddLibprocess(this IServiceCollection services, FlagValues flags, TlsIdentity? tls)
    {
        // libmesos cannot send a token, so an operator who requires tokens must ask for this exception.
        var requiresTokens = flags.Get(SecurityFlags.AuthenticateHttpExecutors);
        var isEnabled = requiresTokens ? flags.Get(LibprocessFlags.Enabled) is true : LibprocessFlags.IsOn(flags);
        if (requiresTokens)
        {
            services.AddSingleton<ExecutorPeerCheck>();
        }

        // Executors run on this machine and get no certificate, so they may use plain text.
        var options = new LibprocessOptions(isEnabled, tls)
        {
            Downgrades = true,
            PublicMessages = ExecutorDriverEndpoint.Messages,
            KeyedMessages = [TaskMessages.FrameworkToExecutor.Name],
        };
        return services
            .AddSingleton(options)
            .AddSingleton<LibprocessTransport>()
            .AddSingleton<ExecutorPidStore>()
            .AddSingleton<SchedulerDriverEndpoint>()
            .AddSingleton<ExecutorDriverEndpoint>();
    }

    public static void MapLibprocess(this WebApplication app)
    {
        PortSharing.Use(app);
        app.Services.GetRequiredService<ExecutorDriverEndpoint>().Map();
        app.Services.GetRequiredService<SchedulerDriverEndpoint>().Map();
    }
}
