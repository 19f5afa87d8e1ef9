using System.Net;
using MesosOrleans.AgentHost.Adoption;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Detection;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.Gpus;
using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.AgentHost.Http.Access;
using MesosOrleans.AgentHost.Http.Executors;
using MesosOrleans.AgentHost.Http.Operators;
using MesosOrleans.AgentHost.Joining;
using MesosOrleans.AgentHost.Libprocess;
using MesosOrleans.AgentHost.Machines;
using MesosOrleans.AgentHost.Nested;
using MesosOrleans.AgentHost.Networks;
using MesosOrleans.AgentHost.Routes;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.AgentHost.Teams;
using MesosOrleans.AgentHost.Telemetry;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.AgentHost.Volumes.Helpers;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Http;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost;

/// <summary>Puts the agent's process together: what can be refused is checked before anything is served or registered.</summary>
internal static class AgentHosting
{
    private const int CannotStart = 1;

    /// <summary>An executor subscribes with all that was not acknowledged.</summary>
    private const int RequestBodyMax = 32 << 20;

    /// <summary>Runs until the process is told to end.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> Run(FlagValues flags)
    {
        var startedAt = TimeProvider.System.GetUtcNow();
        using var end = new AgentEnd
        {
            KillsTasks = flags.Get(AgentFlags.KillTasksOnExit),
            MaxGrace = flags.Get(AgentFlags.MaxShutdownGracePeriod),
        };
        CheckpointCodecStore.Prepare();
        var secretsError = flags.IsGiven(AgentFlags.SecretsDir) ? SecretPlace.Validate(flags.Get(AgentFlags.SecretsDir)) : null;
        flags = SecretPlace.WithDefault(AgentDirectories.WithDefault(flags));
        try
        {
            if (secretsError is not null) throw new WorkDirectoryException(secretsError);

            var adoption = new AdoptionCommand(flags);
            adoption.ValidateDirectories();
            var gpus = GpuInventory.Open(flags);
            if (flags.Get(AgentFlags.DryRun))
            {
                adoption.Run(ResourcesOf(flags, Path.GetFullPath(flags.Get(AgentFlags.WorkDir)), gpus));
                return 0;
            }

            var guard = OwnerGuard.OfAgent(flags);
            // The port first: a refusal leaves no directory behind.
            using var reserved = new PortReservation(flags.Get(AgentFlags.Ip), (AgentFlags.Port.Name, flags.Get(AgentFlags.Port)));
            using var work = AgentDirectories.Take(flags);
            var tie = new ClusterTieStore(new(work.Path)).Read(endsTasks: flags.Get(AgentFlags.Recover) == "cleanup");
            if (flags.Folder is { } folder) await new AgentEnrollment(flags, folder).JoinIfNeeded(tie);
            using var tls = TlsFlags.IdentityOf(flags);
            if (flags.Folder is not null) await new AgentEnrollment(flags, flags.Folder).RenewIfMoved(tls!, reserved.Ports[0]);
            adoption.Run(ResourcesOf(flags, work.Path, gpus));
            var images = DefaultImageRuntime.Apply(flags, work.Path);
            if (images.Warning is not null) await Console.Error.WriteLineAsync($"{flags.Set.Name}: {images.Warning}");
            using var limits = DefaultLimits.Apply(images.Flags, work.Path, AgentEnrollment.ClusterEnforcesLimits(flags.Folder));
            flags = limits.Flags;
            foreach (var warning in limits.Warnings) await Console.Error.WriteLineAsync($"{flags.Set.Name}: {warning}");
            using var log = new EarlyLog();
            var master = AgentMaster.Seek(flags, tls, guard, tie, log);
            await using var app = Build(flags, work.Path, reserved.Ports[0], startedAt, master, end, gpus);
            UmaskRepair.Run(work.Path, app.Logger);
            using var hangUp = end.StopOnHangUp(app.Lifetime.StopApplication);
            var isShortLived = ParentWatch.Start(app.Lifetime.StopApplication);
            if (!isShortLived) TemporaryWorkDirectory.Warn(work.Path, app.Logger);
            // Only a started host heeds signals: who reads that the agent waits for a master can end it in order.
            await reserved.Guard(ProcessHost.Run(app, () => log.PassTo(app.Services.GetRequiredService<ILoggerFactory>())));
            return end.Code;
        }
        catch (Exception e) when (e is WorkDirectoryException or PortInUseException or LogDirectoryException or IsolatorException or ContainerizerException or CredentialsException
            or TlsException or VolumeException or JoinException)
        {
            await Console.Error.WriteLineAsync($"{flags.Set.Name}: {e.Message}");
            return e is JoinException { IsFinal: true } ? AgentEnd.NeedsOperator : CannotStart;
        }
        catch (IOException e) when (DiskSpace.IsFullError(e))
        {
            await Console.Error.WriteLineAsync($"{flags.Set.Name}: {e.Message}; free some space, or give another --work_dir");
            return CannotStart;
        }
    }

    private static WebApplication Build(
        FlagValues flags, string workDirectory, int port, DateTimeOffset startedAt, AgentMaster master, AgentEnd end, GpuInventory? gpus)
    {
        var builder = ProgramHosting.CreateBuilder();
        builder.Logging.AddProcessLog(flags, "agent");
        CheckpointFileStore.MakePrivate(new CheckpointLayout(workDirectory).Meta);
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(flags.Get(AgentFlags.Ip), port, listen =>
            {
                master.Guard.NoteClients(listen);
                listen.UseConnectionLimit(flags.Get(ProcessFlags.MaxOpenPerClient), isPlainHttp: master.Tls is null);
                PortSharing.Use(listen);
            });
            kestrel.Limits.MaxRequestBodySize = RequestBodyMax;
            kestrel.Listen(ExecutorSocketTransport.Address);
        });

        var identity = IdentityOf(flags, workDirectory, port, startedAt, gpus);
        builder.Services
            .AddSystemd()
            .AddSingleton(TimeProvider.System)
            .AddMesosPipeline()
            .AddSingleton(identity)
            .AddSingleton(end)
            .AddSingleton(services => new TaskLauncherClient(services.GetRequiredService<ILogger<TaskLauncherClient>>()))
            .AddFetcher(flags, workDirectory)
            .AddSingleton<IHealthChecker, HealthCheckService>()
            .AddSandboxCollector(flags, workDirectory)
            .AddTeamLimits(flags, workDirectory, identity.Info.Resources, port)
            .AddVolumes(workDirectory, identity.Info.Resources)
            .AddContainerizers(flags, workDirectory, gpus).AddGpus(gpus, workDirectory)
            .AddSingleton(new ExecutorSocketStore(workDirectory))
            .AddSingleton<Microsoft.AspNetCore.Connections.IConnectionListenerFactory, ExecutorSocketTransport>()
            .AddNetworks(flags, workDirectory)
            .AddSingleton<ExecutorEndpoint>()
            .AddLibprocess(flags, master.Tls)
            .AddSingleton<OperatorReads>()
            .AddSingleton<ExecLauncher>().AddSingleton<ExecSessions>().AddSingleton<ExecAuthorizer>()
            .AddSingleton<SessionRunner>().AddSingleton<ExecEndpoint>().AddSingleton<PortForwardEndpoint>()
            .AddSingleton<LogTimes>().AddHostedService<LogTimesService>()
            .AddNestedContainers()
            .AddVolumeHelpers()
            .AddAgentCore(flags, workDirectory, identity)
            .AddSingleton(master).AddSingleton(master.Guard)
            .AddRouter(flags, workDirectory)
            .AddSingleton(new ClusterTieStore(new(workDirectory)))
            .AddSingleton<MachineHalt>()
            .AddSingleton<AgentService>()
            .AddSingleton<SiloClock>()
            .AddHostedService(services => ActivatorUtilities.CreateInstance<MachineReporter>(services, flags, workDirectory))
            .AddHostedService(services => services.GetRequiredService<AgentService>());

        if (flags.Folder is { } folder && master.Connection.IsValueCreated)
        {
            builder.Services.AddSingleton(new AgentEnrollment(flags, folder)).AddHostedService<RenewalService>();
        }

        builder.Services.AddAgentTelemetry();
        builder.AddMesosExport("mesos-agent", identity.Pid[(identity.Pid.IndexOf('@', StringComparison.Ordinal) + 1)..]);
        builder.Services.AddHttpDoor<AgentCallersService>()
            .AddSingleton(services => AgentReadersOf(flags, services));
        var app = builder.Build();
        // What cannot be read is told before anything is served.
        _ = app.Services.GetRequiredService<AgentReaders>();
        TlsFlags.CheckKey(flags, app.Logger);
        app.ObserveTls(master.Tls);
        DetectedResources.CheckNames(flags.Get(AgentFlags.Resources), app.Logger);
        GpuHosting.LogFindings(gpus, flags, app.Logger);
        app.UseRefusalHeader();
        app.UseRequestLimits(isStreamed: ExecEndpoint.IsStreamed);
        app.MapLibprocess();
        app.UseMesosPipeline(MesosPath.Slave);
        app.UseRouting();
        app.UseHttpDoor(flags);
        app.UseRequestsPerPrincipal(flags.Get(ProcessFlags.MaxOpenPerClient));
        app.MapHealth();
        var (agent, executors) = (app.Services.GetRequiredService<AgentService>(), app.Services.GetRequiredService<ExecutorService>());
        var files = new AttachedFiles("/slave/log", ProcessLog.FileOf(flags, "agent"), workDirectory, () => SandboxStore.All(workDirectory))
        {
            CurrentSlave = () => agent.Identity.Info.Id?.Value,
        };
        app.MapFiles(files);
        app.MapBrowse(files);
        app.Services.GetRequiredService<ExecutorEndpoint>().Map(app);
        app.MapState(agent, executors);
        app.MapMetrics(executors);
        app.MapMonitor(app.Services.GetRequiredService<ContainerMonitorService>(), executors);
        app.MapTaskCommand(executors);
        app.Services.GetRequiredService<PortForwardEndpoint>().Map(app);
        app.Services.GetRequiredService<HelperStreams>().Map(app);
        app.MapContainerizerDebug(app.Services.GetRequiredService<ContainerRunsService>(), executors);
        app.MapPrometheus();
        var about = new AboutProcess(identity.Flags, identity.BuiltAt);
        app.MapAbout(MesosPath.Slave, about);
        app.MapOperators(new ProcessCalls(
            about, app.Services.GetRequiredService<Verbosity>(), files,
            (_, _) => Task.FromResult(MetricsEndpoint.Read(app.Services))));
        app.MapProcess(MesosPath.Slave);
        return app;
    }

    private static AgentReaders AgentReadersOf(FlagValues flags, IServiceProvider services)
    {
        var log = services.GetRequiredService<ILogger<CredentialsStore>>();
        return new AgentReaders(
            flags.Get(SecurityFlags.AuthenticateHttp), Read(SecurityFlags.HttpCredentials),
            services.GetRequiredService<AgentMaster>().Credential, Read(SecurityFlags.MetricsCredentials));

        CredentialsStore? Read(Flag<string?> flag) =>
            flags.Get(flag) is { } path ? new(path, services.GetRequiredService<TimeProvider>(), log) : null;
    }

    private static Resources ResourcesOf(FlagValues flags, string workDirectory, GpuInventory? gpus)
    {
        // A dry run does not create the work directory.
        while (!Directory.Exists(workDirectory)) workDirectory = Path.GetDirectoryName(workDirectory)!;
        var resources = DetectedResources.Complete(
            AgentFlags.ReadResources(flags) ?? Resources.Empty, ResourceNames.In(flags.Get(AgentFlags.Resources)),
            MachineFactsService.Read(workDirectory), flags.Get(AgentFlags.DefaultRole));
        return gpus?.AddTo(resources, flags.Get(AgentFlags.DefaultRole)) ?? resources;
    }

    private static AgentIdentity IdentityOf(FlagValues flags, string workDirectory, int port, DateTimeOffset startedAt, GpuInventory? gpus)
    {
        var local = new IPEndPoint(MachineFactsService.Reachable(flags.Get(AgentFlags.Ip)), port);
        var advertised = new IPEndPoint(
            flags.Get(ProcessFlags.AdvertiseIp) ?? local.Address, flags.Get(ProcessFlags.AdvertisePort) ?? port);
        var info = new SlaveInfo
        {
            Hostname = ProcessFlags.HostnameOf(flags, advertised.Address),
            Port = advertised.Port,
            Ip = advertised.Address.ToString(),
            Resources = ResourcesOf(flags, workDirectory, gpus),
            AssignsGpus = gpus is { Offered.IsEmpty: false },
            LacksUserNamespaces = flags.Folder is not null && Environment.IsPrivilegedProcess
                && ContainerizerPlan.Of(flags).HasUserNamespaces && Linux.UserNamespaceProbe.FindObstacle(workDirectory) is not null,
            Domain = OwnDomain.Of(flags),
            Attributes = FormerName.AddTo(flags.Get(AgentFlags.Attributes) ?? Attributes.Empty, flags.Folder),
            Checkpoint = flags.Get(AgentFlags.Checkpoint),
        };
        return new AgentIdentity(
            info, $"slave(1)@{advertised}", flags.Get(AgentFlags.Master)[0].Host,
            flags.Shown, flags.Get(ProcessFlags.LogDir), startedAt, BuildText.BuiltAt(typeof(AgentHosting).Assembly), BuildText.Git)
        {
            LocalEndpoint = local.ToString(),
        };
    }
}
