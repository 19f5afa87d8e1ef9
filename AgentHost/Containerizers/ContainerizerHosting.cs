using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.External;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.Volumes.Csi;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;

namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>Makes the containerizers that the flags name.</summary>
internal static class ContainerizerHosting
{
    /// <summary>Full path of the directory of <c>mesos-executor</c> and <c>mesos-fetcher</c>.</summary>
    public static string LibexecDirectory { get; } = Path.Combine(AppContext.BaseDirectory, "libexec");

    public static string ExecutorPath { get; } = Path.Combine(LibexecDirectory, "mesos-executor");

    public static string VolumeHelperPath { get; } =
        Path.Combine(AppContext.BaseDirectory, "volume-helper", VolumeSteps.HelperProtocol.Program);

    /// <exception cref="ContainerizerException">The flags contradict each other.</exception>
    /// <exception cref="IsolatorException">This machine cannot isolate so.</exception>
    public static IServiceCollection AddContainerizers(
        this IServiceCollection services, FlagValues flags, string workDirectory, Gpus.GpuInventory? gpus = null)
    {
        var plan = services.AddCsi(flags, workDirectory, ContainerizerPlan.Of(flags));
        if (flags.Get(ContainerizerFlags.StartsExecutor) && flags.Get(ContainerizerFlags.ContainerizerPath) is null)
            throw new ContainerizerException("--containerizer_starts_executor describes the program of --containerizer_path; give both");
        services.AddSingleton(plan).AddSingleton(given => new ContainerMonitorService(
            flags.Get(IsolationFlags.ResourceMonitoringInterval), TimeProvider.System, given.GetRequiredService<ILogger<ContainerMonitorService>>()));
        services.AddSingleton(given => SystemdSlice.Open(flags, given.GetRequiredService<ILogger<SystemdSlice>>()));
        if (plan.HasMesos)
        {
            // Opened now, so that what cannot be is told before anything else; by a factory, so that it is disposed with the host.
            var isolators = IsolatorHosting.Open(flags, workDirectory, TimeProvider.System, gpus);
            services.AddSingleton(_ => isolators).AddSingleton<SpareLaunchersService>().AddSingleton<MesosContainerizerClient>();
        }

        if (plan.HasExternal)
        {
            if (ChildWatchService.Obstacle is { } obstacle)
                throw new ContainerizerException($"this agent cannot call a containerizer, because {obstacle}");

            services
                .AddSingleton(new ExternalSettings
                {
                    Path = flags.Get(ContainerizerFlags.ContainerizerPath) is { } path && !string.IsNullOrWhiteSpace(path)
                        ? path
                        : BundledContainerizer.FindCommand(AppContext.BaseDirectory),
                    Options = BundledContainerizer.Configure(flags, workDirectory),
                    DefaultGrace = flags.Get(DockerFlags.StopTimeout),
                    WorkDirectory = workDirectory,
                    LibexecDirectory = LibexecDirectory,
                    Environment = BundledContainerizer.IsNamedBy(flags.Get(ContainerizerFlags.ContainerizerPath))
                        ? ChildEnvironment.Containerizer.Read()
                        : ChildEnvironment.ForeignContainerizer.Read(),
                    HadoopHome = flags.Get(SandboxFlags.HadoopHome),
                    FrameworksHome = flags.Get(SandboxFlags.FrameworksHome),
                    FetcherVariables = FetcherProgram.VariablesOf(FetcherHosting.SettingsOf(flags, workDirectory)),
                    DefaultImage = flags.Get(ContainerizerFlags.DefaultContainerImage),
                    StartsExecutor = flags.Get(ContainerizerFlags.StartsExecutor),
                    Timeout = flags.Get(ContainerizerFlags.ContainerizerTimeout),
                })
                .AddSingleton<ExternalCalls>()
                .AddSingleton<ExternalExec>()
                .AddSingleton<ChildWatchService>()
                .AddSingleton<ExternalProgramClient>()
                .AddSingleton<ExternalContainerizerClient>();
        }

        return services.AddSingleton<IContainerizer>(given => new ContainerizerSetClient(
            plan, given.GetService<MesosContainerizerClient>(), given.GetService<ExternalContainerizerClient>(),
            given.GetRequiredService<TimeProvider>(), given.GetService<Teams.TeamLimits>()));
    }
}
