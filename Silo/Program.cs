using MesosOrleans.AgentHost.Http;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Libprocess;
using MesosOrleans.Registrar;
using MesosOrleans.Silo;
using MesosOrleans.Silo.Audit;
using MesosOrleans.Silo.Backup;
using MesosOrleans.Silo.Cluster;
using MesosOrleans.Silo.Gateway;
using MesosOrleans.Silo.Http;
using MesosOrleans.Silo.Libprocess;
using MesosOrleans.Silo.Links;
using MesosOrleans.Silo.Membership;
using MesosOrleans.Silo.Migration;
using MesosOrleans.Silo.ReplicatedLog;
using MesosOrleans.Silo.Security;
using MesosOrleans.Silo.Telemetry;
using MesosOrleans.Silo.Web;
using MesosOrleans.Storage;
using MesosOrleans.Web;

if (args is ["log", .. var asked])
{
    return await LogCommand.Run(asked);
}

if (args is ["backup", ..])
{
    return await LogCommand.Run((BackupCommand.Flags, BackupCommand.Run), args[1..]);
}

if (args is ["init", ..])
{
    return await LogCommand.Run((InitCommand.Flags, InitCommand.Run), args[1..]);
}

if (args is ["migrate", ..])
{
    return await LogCommand.Run((MigrateCommand.Flags, MigrateCommand.Run), args[1..]);
}

if (args is ["restore", ..])
{
    return await LogCommand.Run((RestoreCommand.Flags, RestoreCommand.Run), args[1..]);
}

if (!ProgramFlags.Read(SiloFlags.Set, args, out var flags, out var exitCode))
{
    return exitCode;
}

// The watch may cancel this source until the process ends, so it is not disposed.
var stop = new CancellationTokenSource();
var isShortLived = ParentWatch.Start(stop.Cancel);
try
{
    if (await SiloSetup.JoinIfNeeded(flags, stop.Token) && !ProgramFlags.Read(SiloFlags.Set, args, out flags, out exitCode))
    {
        return exitCode;
    }

    var started = TimeProvider.System.GetUtcNow();
    var guard = OwnerGuard.OfSilo(flags);
    // The ports first: a refusal leaves no directory behind.
    using var ports = SiloAddresses.Reserve(flags);
    var addresses = SiloAddresses.Of(flags, ports);
    WorkDirectory TakeWorkDir() => WorkDirectory.TakePrivate(flags.Get(SiloFlags.WorkDir), SiloFlags.WorkDir.Name);
    // A second process must not rewrite the certificate of the one that runs.
    using var lockedEarly = flags.Folder is null ? null : TakeWorkDir();
    var identity = SiloIdentity.Open(flags, addresses);
    using var tls = TlsFlags.IdentityOf(flags);
    var hasDatabases = flags.Get(SiloFlags.ClusterDatabase) is not null || flags.Get(SiloFlags.LogReplicas) is not null;
    await using var startup = new StartupServer(addresses, tls, TimeProvider.System, hasDatabases);
    var address = $"{(tls is null ? "http" : "https")}://{addresses.Local}:{addresses.Http}";
    using var work = lockedEarly ?? TakeWorkDir();
    await using var database = flags.Get(SiloFlags.ClusterDatabase) is { } given
        ? await DatabaseWait.Until(cancel => ClusterDatabase.Open(given, flags.Get(SiloFlags.Cluster), cancel), flags, stop)
        : null;
    var cluster = database?.Cluster ?? await SiloCluster.Of(work, RegistryLog.Place(flags, work, null));
    // Who starts agents with it need not wait until it serves: they ask until it does.
    Console.WriteLine($"silo starting: {address}");

    var builder = ProgramHosting.CreateBuilder(Path.Combine(AppContext.BaseDirectory, "wwwroot"));
    builder.Logging.AddProcessLog(flags, "silo");
    builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
    {
        kestrel.Listen(addresses.Listen, addresses.Http, listen =>
        {
            guard.NoteClients(listen);
            listen.UseConnectionLimit(flags.Get(ProcessFlags.MaxOpenPerClient), isPlainHttp: tls is null);
            if (tls is not null) ConnectionAdmission.Use(listen, keepsSilent: true);
            PortSharing.Use(listen);
        });
        kestrel.Limits.MaxRequestBodySize = flags.Get(SiloFlags.MaxRequestBody);
    });
    builder.Services.AddSingleton(guard);
    builder.Services.AddGrainsOfMesos(flags, addresses, work, database, started);
    builder.Services.AddTrust(flags, identity, tls);
    builder.Services.AddAudit(flags);
    builder.Services.AddSystemd();
    builder.Services.AddSiloFacts(flags, addresses, cluster, started);
    builder.Services.AddClusterReaders(tls);
    builder.Services.AddMesosEndpoints();
    builder.Services.AddLinks(tls);
    builder.Services.AddLibprocess(flags, tls);
    builder.Services.AddMesosTelemetry();
    builder.AddMesosExport("mesos-silo", $"{addresses.Advertised}:{addresses.AdvertisedHttp}");
    // Before Orleans, so that this is the first step of each of its connections.
    if (tls is null) builder.Services.GuardOrleansPorts(guard);
    builder.AddOrleansOfMesos(flags, addresses, cluster, work, database, tls);
    builder.AddWebUi(new WebOptions(flags.Get(SiloFlags.OrleansDashboard), !flags.Get(SecurityFlags.Authenticate)));
    // The last hosted service starts after Orleans and just before Kestrel.
    builder.Services.AddSingleton<IHostedService>(startup);

    await using var app = builder.Build();
    app.QuietOrderlyStop();
    app.MapMesosEndpoints(new AttachedFiles("/master/log", ProcessLog.FileOf(flags, "silo")), flags.Get(ProcessFlags.MaxOpenPerClient));
    app.MapLinks();
    // What cannot be read is told before anything is served.
    _ = app.Services.GetRequiredService<CredentialsSource>();
    TlsFlags.CheckKey(flags, app.Logger);
    if (!isShortLived) TemporaryWorkDirectory.Warn(work.Path, app.Logger);
    app.ObserveTls(tls);
    _ = app.Services.GetRequiredService<AuthorizationService>();
    WhitelistCheck.Run(app.Services.GetRequiredService<MesosOrleans.MasterSettings>().Whitelist, app.Logger);
    var logHome = app.Services.GetRequiredService<RegistrarLogHomeStore>();
    await logHome.Check(CancellationToken.None);
    await SecureRegistryCheck.Run(flags, logHome, stop.Token);
    await using var stopping = stop.Token.Register(app.Lifetime.StopApplication);
    await ports.Guard(ProcessHost.Run(app, () => Console.WriteLine($"silo ready: {address}")));
    return app.Services.GetRequiredService<SiloEnd>().ExitCode;
}
catch (OperationCanceledException) when (stop.IsCancellationRequested)
{
    return 0;
}
catch (Exception e) when (e is WorkDirectoryException or PortInUseException or LogDirectoryException or ClusterDatabaseException or StoreException
    or CredentialsException or AclsException or TlsException or JoinException)
{
    await Console.Error.WriteLineAsync($"mesos silo: {e.Message}");
    return 1;
}
