using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Detection;
using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.AgentHost.Telemetry;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>Puts together what knows frameworks, executors and tasks, keeps them, and takes them over from a former process.</summary>
internal static class AgentCoreHosting
{
    public static IServiceCollection AddAgentCore(this IServiceCollection services, FlagValues flags, string workDirectory, AgentIdentity identity)
    {
        var bootId = MachineFactsService.BootId();
        if (!flags.Get(SecurityFlags.AuthenticateHttpExecutors))
        {
            var trustsOwner = flags.IsGiven(SecurityFlags.AuthenticateHttpExecutors);
            services.AddSingleton(given => new ExecutorPeerCheck(
                given.GetRequiredService<ExecutorService>(), given.GetRequiredService<ExecutorSecrets>(),
                given.GetRequiredService<ContainerSettings>())
            {
                Waiver = trustsOwner ? given.GetRequiredService<Web.OwnerGuard>() : null,
            });
        }

        var logs = LogPolicy.Of(flags);
        var pid = $"slave(1)@{identity.LocalEndpoint}";
        return services
            .AddSingleton(new ExecutorSecrets(
                ExecutorKeyStore.Read(new CheckpointLayout(workDirectory).ExecutorKey), flags.Get(SecurityFlags.AuthenticateHttpExecutors)))
            .AddSingleton(given => RulesOf(flags, workDirectory, identity.Info.Ip, given.GetRequiredService<ContainerizerPlan>()) with
            {
                Gpus = given.GetService<Gpus.GpuAssignments>() is { } gpus ? new(gpus.CountOf) : null,
            })
            .AddSingleton(given => SettingsOf(flags, workDirectory, pid, given.GetRequiredService<ContainerizerPlan>()) with
            {
                Logs = logs,
                Teams = given.GetRequiredService<Teams.TeamDirectory>(),
                Leases = given.GetService<Routes.LinkLeases>(),
                Vault = given.GetRequiredService<SecretVault>(),
                AgentHosts = [identity.Info.Hostname, identity.Info.Ip!],
                HeartbeatInterval = flags.Get(ContainerLogFlags.Heartbeat),
                Secrets = given.GetRequiredService<ExecutorSecrets>(),
            })
            .AddSingleton(new RecoverySettings(flags.Get(AgentFlags.Strict), flags.Get(AgentFlags.Recover) == "cleanup", bootId)
            {
                IsAdditive = flags.Get(AgentFlags.ReconfigurationPolicy) == "additive",
            })
            .AddSingleton(new CheckpointStore(new CheckpointLayout(workDirectory), bootId))
            .AddSingleton(new RegistrationNumberStore(new CheckpointLayout(workDirectory)))
            .AddSingleton(given => new SecretVault(
                flags.Get(AgentFlags.SecretsDir), $"{new CheckpointLayout(workDirectory).Meta}/secrets_path",
                given.GetRequiredService<FailureInstruments>()))
            .AddSingleton(_ => new Teams.TeamDirectory(workDirectory))
            .AddSingleton(given => new Teams.TeamSpawners(
                workDirectory, given.GetRequiredService<Containerizers.Mesos.TaskLauncherClient>(),
                given.GetRequiredService<ILogger<Teams.TeamSpawners>>()))
            .AddSingleton(given => new Teams.TeamWalls(
                workDirectory, flags.Get(AgentFlags.SharedPaths) ?? [], given.GetRequiredService<Teams.TeamDirectory>()))
            .AddSingleton<SecretFiles>().AddSingleton<Tasks.TaskPreparer>()
            .AddSingleton<ContainerRunsService>()
            .AddSingleton<TaskChecksService>()
            .AddSingleton<EffectsService>()
            .AddSingleton<IgnoredFieldsLog>()
            .AddSingleton<ExecutorService>()
            .AddSingleton<IExecutorCalls>(given => given.GetRequiredService<ExecutorService>())
            .AddSingleton<RecoveryService>();
    }

    private static AgentRules RulesOf(FlagValues flags, string workDirectory, string? ip, ContainerizerPlan plan) => new()
    {
        WorkDirectory = workDirectory,
        DefaultExecutor = new()
        {
            Value = ContainerizerHosting.ExecutorPath,
            Shell = false,
            Arguments = ["mesos-executor", "--group"],
        },
        Networks = ip is null ? [] : [new NetworkInfo { IpAddresses = [NetworkAddress.Of(ip)] }],
        Checkpoint = flags.Get(AgentFlags.Checkpoint),
        Limits = new TaskLimitPolicy(
            flags.Get(TaskLimitFlags.MaxLimits), Containerizers.Isolators.IsolatorSet.NamesOf(flags.Get(IsolationFlags.Isolation)), plan),
        CompletedExecutorsMax = flags.Get(AgentFlags.MaxCompletedExecutors),
        ExternalGrace = plan.HasExternal ? flags.Get(DockerFlags.StopTimeout) : TimeSpan.Zero,
        RegistrationTimeout = flags.Get(AgentFlags.ExecutorRegistrationTimeout),
        ReregistrationTimeout = flags.Get(AgentFlags.ExecutorReregistrationTimeout),
        ShutdownGracePeriod = flags.Get(AgentFlags.ExecutorShutdownGracePeriod),
        HasExternal = plan.HasForeignProgram,
    };

    private static ContainerSettings SettingsOf(FlagValues flags, string workDirectory, string pid, ContainerizerPlan plan) => new()
    {
        WorkDirectory = workDirectory,
        Environment = ChildEnvironment.Task.Read(),
        FetcherProxies = [.. ChildEnvironment.ProxiesForFetcher()],
        ExecutorEnvironment = flags.Get(ContainerizerFlags.ExecutorEnvironmentVariables),
        AgentPid = pid,
        ExecutorSocket = ExecutorSocketStore.Name,
        Containerizers = plan,
        AgentUser = Environment.UserName,
        SwitchUser = flags.Get(AgentFlags.SwitchUser),
        Checkpoint = flags.Get(AgentFlags.Checkpoint),
        RecoveryTimeout = flags.Get(AgentFlags.RecoveryTimeout),
        ShutdownGracePeriod = flags.Get(AgentFlags.ExecutorShutdownGracePeriod),
    };
}
