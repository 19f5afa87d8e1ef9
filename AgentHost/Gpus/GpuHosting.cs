using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Gpus;

internal static partial class GpuHosting
{
    /// <summary>Adds nothing without <c>gpu/nvidia</c>.</summary>
    public static IServiceCollection AddGpus(this IServiceCollection services, GpuInventory? gpus, string workDirectory) => gpus is null
        ? services
        : services
            .AddSingleton(given => new GpuAssignments(
                gpus, Path.Combine(new CheckpointLayout(workDirectory).Meta, "gpus"), TimeProvider.System,
                given.GetRequiredService<ILogger<GpuAssignments>>()))
            .AddSingleton<IContainerAttachment>(given => given.GetRequiredService<GpuAssignments>());

    public static void LogFindings(GpuInventory? gpus, FlagValues flags, ILogger log)
    {
        if (gpus is null && flags.IsGiven(GpuFlags.Devices)) LogUnused(log);
        foreach (var gpu in (gpus?.All ?? []).Where(gpu => gpu.Problem is not null)) LogDisabled(log, gpu.Index, gpu.Problem!);
    }

    [LoggerMessage(680, LogLevel.Warning, "--nvidia_gpu_devices has no effect without gpu/nvidia in --isolation")]
    private static partial void LogUnused(ILogger log);

    [LoggerMessage(681, LogLevel.Warning, "GPU {Index} is not offered: {Problem}")]
    private static partial void LogDisabled(ILogger log, int index, string problem);
}
