using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Flags;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;

namespace MesosOrleans.AgentHost.Routes;

/// <summary>Pulls the route table from the silos for the router, which therefore needs no login of its own.</summary>
internal sealed partial class RouteFollower(
    FlagValues flags, AgentService agent, AgentMaster master, AgentEnd end, ContainerRunsService containers, RouterSupervisor router,
    LinkLeases leases, RouteStore store, NameRedirects redirects, RouterInstruments instruments, TimeProvider time,
    ILogger<RouteFollower> log, Teams.TeamLimits? teams = null)
    : BackgroundService, IRouteObserver
{
    private const int MaxLogBytes = 256 << 10;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1), BusyInterval = TimeSpan.FromSeconds(5), IdleInterval =
        TimeSpan.FromSeconds(30);

    private volatile TaskCompletionSource _due = new();
    private bool _followsSilos;
    private RouteCursor _cursor;

    public Task Notify()
    {
        _due.TrySetResult();
        return Task.CompletedTask;
    }

    public Task<string[]> ReadAccessLog(string service, DateTimeOffset since) => Task.Run(() =>
    {
        var first = AccessLogFiles.Stamp(since);
        var files = new AccessLogFiles(store.AccessLogDirectory, service);
        var lines = files.ReadTail(MaxLogBytes, (path, bytes) => Sandboxes.OutputFileStore.Tail(path, 0, bytes));
        return Array.FindAll(lines, line => string.CompareOrdinal(line, first) >= 0);
    });

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        router.PullSoon = () => Notify();
        teams?.Publish(store.PublishedPorts);
        await Task.WhenAll(Supervise(stoppingToken), Follow(stoppingToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (end.KillsTasks || end.HasLeft) await router.Stop();
        await redirects.Tend(isLast: true);
    }

    private async Task Supervise(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Tick, time);
        (Epoch?, int, int, int) reported = default;
        do
        {
            // Until the recovery has ended, the agent does not know all of its containers.
            if (agent.Session is not null) leases.Sweep(container => containers.Has(new(container)));

            // Until then it does not know their networks either, and the router would turn those containers away.
            await (agent.RecoveryTime is null ? router.KeepRunning() : router.Tend());
            await redirects.Tend();
            instruments.Show(router.Traffic);
            var state = (agent.Session?.MachineLine?.Epoch, router.Problems.Count, leases.Uses.Length, FailingClients().Length);
            if (state != reported) await Notify();
            reported = state;
        }
        while (await timer.WaitForNextTickAsync(stop));
    }

    private async Task Follow(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var pause = router.IsNeeded ? BusyInterval : IdleInterval;
            _due = new(TaskCreationOptions.RunContinuationsAsynchronously);
            try
            {
                if (await Pull().WaitAsync(BusyInterval, time, stop) is { } update)
                {
                    await router.Apply(update);
                    teams?.Publish(store.PublishedPorts);
                    (_cursor, pause) = (update.Cursor, TimeSpan.Zero);
                }
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                LogNotPulled(log, e.Message);
                pause /= 5;
            }

            await _due.Task.WaitAsync(pause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<RouteUpdate?> Pull()
    {
        if (agent.Session?.MachineLine is not var (masters, slave, epoch)) return null;
        var connection = await master.Connection.Value;
        if (!_followsSilos) connection.Changed += router.PullSoon;
        _followsSilos = true;
        var pull = new RoutePull(
            _cursor, leases.Uses, flags.Get(RouterFlags.Dns) is not null, router.Problems,
            flags.Get(RouterFlags.PublishIp)?.ToString() is not ("0.0.0.0" or "::") and var ip ? ip : null, router.IsNeeded,
            [.. store.NewerCertificates])
        {
            IsDraining = flags.Get(RouterFlags.HealthPort) is null ? null : store.IsDraining,
            Failing = FailingClients(),
        };
        router.AgentId = slave.Value;
        return await masters.PullRoutes(slave, epoch, pull, this);
    }

    private FailingClients[] FailingClients() =>
    [
        .. from traffic in router.Traffic
           let failure = traffic.Failing
           where failure is not null
           select new FailingClients(traffic.Service, failure.Cause, failure.TaskId, failure.Address, failure.IsPartial),
    ];

    [LoggerMessage(7411, LogLevel.Debug, "The router keeps its last table: {Reason}")]
    private static partial void LogNotPulled(ILogger log, string reason);
}
