using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Networks;

internal static class NetworkHosting
{
    /// <exception cref="ContainerizerException">The directory of configurations is missing.</exception>
    public static IServiceCollection AddNetworks(this IServiceCollection services, FlagValues flags, string workDirectory) =>
        flags.Get(NetworkFlags.ConfigDir) is { } directory && !Directory.Exists(directory)
            ? throw new ContainerizerException($"--network_cni_config_dir={directory} is not a directory; create it, or remove the flag")
            : services
                .AddSingleton(new NetworkStore($"{new CheckpointLayout(workDirectory).Meta}/networks"))
                .AddSingleton<NetworkTable>().AddSingleton<NetworkPrograms>().AddSingleton<Iptables>().AddSingleton<CniPluginClient>()
                .AddSingleton<CniRuntime>().AddSingleton<CniConfigStore>().AddSingleton<BuiltInBridge>().AddSingleton<NetworkSetup>()
                .AddSingleton<LoopbackGuard>().AddSingleton<ConnectionTracker>().AddSingleton<EngineNetworks>()
                .AddSingleton<NetworkRepair>().AddHostedService(given => given.GetRequiredService<NetworkRepair>())
                .AddSingleton<IContainerAttachment>(given => given.GetRequiredService<EngineNetworks>())
                .AddSingleton<IContainerAttachment, NetworkAttachment>();
}
