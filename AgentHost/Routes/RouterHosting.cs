using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Routes;

internal static class RouterHosting
{
    /// <summary>Call this before the agent's own service is added, so that the router stops after the tasks.</summary>
    public static IServiceCollection AddRouter(this IServiceCollection services, FlagValues flags, string workDirectory)
    {
        // Only the agent's user can enter the folder of checkpoints, and so reach the control socket.
        var directory = $"{new CheckpointLayout(workDirectory).Meta}/router";
        return services
            .AddSingleton(flags)
            .AddSingleton(_ => new RouteStore(directory, flags.Get(AgentFlags.SecretsDir)))
            .AddSingleton(_ => new LinkLeases(directory, flags.Get(RouterFlags.Ports)))
            .AddSingleton(
                given => ActivatorUtilities.CreateInstance<RouterProcess>(given, directory, flags.Get(AgentFlags.RecoveryTimeout)))
            .AddSingleton<NameRedirects>().AddSingleton<GroupNames>()
            .AddSingleton<RouterSupervisor>().AddSingleton<ContainerRoutes>().AddSingleton<RouterInstruments>()
            .AddHostedService<RouteFollower>();
    }
}
