using MesosOrleans.AgentHost.Containerizers;

namespace MesosOrleans.AgentHost.Volumes.Helpers;

internal static class HelperHosting
{
    public static IServiceCollection AddVolumeHelpers(this IServiceCollection services) => services
        .AddSingleton<HelperStreams>()
        .AddSingleton<HookRunner>()
        .AddSingleton<HelperAttachment>()
        .AddSingleton<IContainerAttachment>(given => given.GetRequiredService<HelperAttachment>());
}
