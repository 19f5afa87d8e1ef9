namespace MesosOrleans.AgentHost.Nested;

internal static class NestedHosting
{
    public static IServiceCollection AddNestedContainers(this IServiceCollection services) => services
        .AddSingleton<NestedTable>().AddSingleton<NestedPlanner>().AddSingleton<ParentVolumes>().AddSingleton<NestedContainers>()
        .AddSingleton<Containerizers.IContainerAttachment, PodSharedMemory>()
        .AddSingleton<ExecutorCallers>().AddSingleton<NestedEndpoint>().AddSingleton<Exec.ContainerStreams>();
}
