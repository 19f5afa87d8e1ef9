using MesosOrleans.Routing;
using MesosOrleans.Services;
using MesosOrleans.Silo.Http;
using MesosOrleans.Slaves;
using Orleans.Concurrency;

namespace MesosOrleans.Silo.Routes;

/// <summary>
/// Hosts the <see cref="RouteDirectory"/>. Its state is soft: the scheduler has the services, and agents subscribe again.
/// </summary>
[GrainType("endpoints"), Reentrant, KeepAlive]
internal sealed partial class EndpointsGrain(
    ClusterReader cluster, ISiloGateways silos, ISecretSource secrets, TimeProvider time, ILogger<EndpointsGrain> log)
    : Grain, IEndpointsGrain, IDisposable
{
    /// <summary>Changes that come within this time share an update.</summary>
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(50), Pause = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, (IRouteObserver Observer, DateTimeOffset NotifiedAt)> _observers = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly RouteCertificates _certificates = new(secrets);
    private RouteCursor _cursor;
    private Task? _following;

    private RouteDirectory Directory => field ??= new(_certificates.Find);

    private DateTimeOffset Now => time.GetUtcNow();

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        this.RegisterGrainTimer(() => Task.FromResult(Directory.Expire(Now).RemoveAll(_observers.Remove)), Pause * 5, Pause * 5);
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => _stop.CancelAsync();

    public void Dispose() => _stop.Dispose();

    public async Task<RouteUpdate?> Pull(Protocol.SlaveInfo info, RoutePull pull, IRouteObserver observer)
    {
        var id = info.Id!.Value.Value;
        if (!Directory.Subscribers.TryGetValue(id, out var agent) || agent.Stream.Id != pull.Cursor.Stream)
            agent = Directory.Subscribers[id] = new(info, Guid.NewGuid());
        _observers[id] = (observer, default);
        var update = Directory.Pull(agent, pull, Now);
        if (pull.NeedsTable) await Wake();
        return update;
    }

    public Task Wake()
    {
        _following ??= Task.WhenAll(Repeat(ReadServices, _stop.Token), Repeat(ReadNames, _stop.Token));
        return Task.CompletedTask;
    }

    public Task<ServiceAddress[]> Addresses(string service) => Task.FromResult(Directory.Addresses(service, Now));

    private async Task Repeat(Func<CancellationToken, Task<TimeSpan>> step, CancellationToken stop)
    {
        while (true)
        {
            var pause = Pause;
            try
            {
                pause = await step(stop);
                NotifyAgents();
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                LogNotRead(log, e);
            }

            await Task.Delay(pause, time, stop);
        }
    }

    private async Task<TimeSpan> ReadServices(CancellationToken stop)
    {
        if (await GrainFactory.ServiceRoutes().ReadRoutes(_cursor, Directory.Lagging(Now)) is { } update)
        {
            Directory.ApplyServices(update, Now);
            _cursor = update.Cursor;
        }

        if (_certificates.Refresh()) Directory.RefreshCertificates(Now);
        return BatchTime;
    }

    /// <summary>Reading takes at most a fifth of the time, however large the cluster is.</summary>
    private async Task<TimeSpan> ReadNames(CancellationToken stop)
    {
        var began = time.GetTimestamp();
        if (Directory.NeedsNames) Directory.ApplyNames(await Task.Run(() => ClusterNames.Read(cluster, silos.Masters, stop), stop), Now);
        return TimeSpan.FromSeconds(Math.Clamp(time.GetElapsedTime(began).TotalSeconds * 4, 1, 30));
    }

    private void NotifyAgents()
    {
        foreach (var agent in Directory.Behind.Where(agent => Now - _observers[agent].NotifiedAt > Pause))
        {
            _observers[agent] = _observers[agent] with { NotifiedAt = Now };
            _observers[agent].Observer.Notify().Ignore();
        }
    }

    [LoggerMessage(7400, LogLevel.Debug, "The route table could not be updated")]
    private static partial void LogNotRead(ILogger log, Exception reason);
}
