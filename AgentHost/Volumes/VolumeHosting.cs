using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Volumes;

internal static class VolumeHosting
{
    public static IServiceCollection AddVolumes(this IServiceCollection services, string workDirectory, Resources configured) => services
        .AddSingleton(new VolumeLinks(workDirectory))
        .AddSingleton(new VolumeHandover(workDirectory))
        .AddSingleton<VolumeAttachments>()
        .AddSingleton(given => new VolumeStore(
            workDirectory, configured, given.GetRequiredService<VolumeAttachments>(), given.GetRequiredService<TimeProvider>(),
            given.GetRequiredService<ILogger<VolumeStore>>()));
}
