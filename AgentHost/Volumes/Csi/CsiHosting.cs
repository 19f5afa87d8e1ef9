using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Detection;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Volumes.Csi;

internal static class CsiHosting
{
    /// <summary>Adds nothing without <c>--csi_plugin_config_dir</c>. Returns the plan with the names of the plugins.</summary>
    /// <exception cref="VolumeException">The agent cannot use the plugins.</exception>
    public static ContainerizerPlan AddCsi(this IServiceCollection services, FlagValues flags, string workDirectory, ContainerizerPlan plan)
    {
        if (flags.Get(CsiFlags.ConfigDir) is not { } directory) return plan;

        var configs = CsiPluginConfig.ReadAll(directory);
        var plugins = configs.ToDictionary(one => one.Name, one => new CsiPluginClient(one, TimeProvider.System));
        if (!Environment.IsPrivilegedProcess) throw new VolumeException($"--{CsiFlags.ConfigDir.Name} needs an agent that runs as root");

        var records = new CsiRecordStore(Path.Combine(new CheckpointLayout(workDirectory).Meta, "csi"));
        services
            .AddSingleton(new CsiSettings(plugins, Path.Combine(workDirectory, "csi"), MachineFactsService.BootId()))
            .AddSingleton(new CsiUseTable(records))
            .AddSingleton(new CsiViews(workDirectory))
            .AddSingleton(ClaimClientOf)
            .AddSingleton<CsiMounter>()
            .AddSingleton<CsiMountCheck>()
            .AddSingleton<IContainerAttachment, CsiAttachment>()
            .AddHostedService<ClaimKeeper>();
        return plan with { Allowance = plan.Allowance with { CsiPlugins = [.. plugins.Keys] } };
    }

    // The agent's service depends on the attachments, so it can only be looked up later.
    private static ClaimClient ClaimClientOf(IServiceProvider services) => new(
        () => services.GetRequiredService<AgentService>().Session, TimeProvider.System,
        services.GetRequiredService<ILogger<ClaimClient>>());
}
