using System.Collections.Immutable;
using MesosOrleans.Registrar;
using MesosOrleans.Routing;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Silo.Http;
using Orleans.Concurrency;
using Orleans.Serialization;

namespace MesosOrleans.Silo.Services;

/// <summary>Hosts the cluster's one <see cref="ServiceScheduler"/>, and starts it again when it ends.</summary>
[GrainType("services"), Reentrant, KeepAlive]
internal sealed class ServicesGrain(
    RegistryRecordsClient registry, Serializer serializer, HostedCluster cluster, IServiceAccess access, ISiloGateways silos,
    ServiceInstruments instruments, IGrainFactory grains, SubmissionGate gate, ILogger<ServicesGrain> log)
    : Grain, IServicesGrain, IDisposable
{
    private const int MaxChangeBytes = RecordSizes.MaxWrite - RecordSizes.MaxBatch;

    private static readonly TimeSpan RestartPause = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _stop = new();
    private readonly AnswerPages _pages = new(serializer);
    private volatile ServiceScheduler _scheduler = null!;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var stop = _stop.Token;
        _scheduler = NewScheduler();
        // The SDK is a client of Orleans, so it must run outside any grain.
        using (ExecutionContext.SuppressFlow())
        {
            Task.Run(() => Task.WhenAll(Run(stop), WatchSilos(stop), WakeEndpoints(stop)), stop).Ignore();
        }

        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => _stop.CancelAsync();

    public void Dispose() => _stop.Dispose();

    public async Task<ServicesView> Read(string? serviceId)
    {
        var view = (await _scheduler.Read()).View(serviceId);
        return _pages.After("", view.Services).Length == view.Services.Length ? view : throw new AnswerTooLargeException();
    }

    public async Task<ServicesView> ReadPage(string after)
    {
        var view = (await _scheduler.Read()).View(null);
        return view with { Services = _pages.After(after, view.Services) };
    }

    public async Task<ImmutableArray<ServiceDefinition>> Versions(string serviceId) =>
        (await _scheduler.Read()).Services.TryGetValue(serviceId, out var service) ? service.Versions : [];

    public async Task<ImmutableArray<Deployment>> Deployments(string? serviceId) => (await _scheduler.Read()).History(serviceId);

    public async Task<Deployment?> FindDeployment(string id) =>
        EmptyDeployment.Find(id) ?? (await _scheduler.Read()).Deployments.GetValueOrDefault(id);

    public async Task<ServiceEvents> Events(long? after) => _pages.Cut(await _scheduler.Events(after));

    public async Task<ServiceResult> Change(ServiceChange change)
    {
        var changed = change.Edits.Where(edit => edit.Definition is not null).Select(edit => (edit.Id, edit.Definition!.Task));
        var refusals = await gate.Judge(changed);
        return await Ask(change.Principal, requests => requests.Change(change, TooLarge, refusals));
    }

    public Task<ServiceResult> Kill(ServiceKill kill) => Ask(kill.Principal, requests => requests.Kill(kill));

    public Task<ServiceResult> KeepVolumes(string id, string? principal) =>
        _scheduler.Ask((machine, _) => machine.Services.Rivals.Keep(id, principal), principal);

    public Task<ServiceResult> Promote(string deploymentId, string? principal) =>
        Ask(principal, requests => requests.Promote(deploymentId, principal));

    public Task<ServiceResult> Cancel(string deploymentId, bool revert, string? principal) =>
        Ask(principal, requests => requests.Cancel(deploymentId, revert, principal));

    public Task<ServiceResult> ResetDelay(string serviceId, string? principal) =>
        Ask(principal, requests => requests.ResetDelay(serviceId, principal));

    public async Task<ImmutableArray<Job>> ReadJobs(string? id)
    {
        var jobs = await FindJobs(id);
        return _pages.After("", jobs).Length == jobs.Length ? jobs : throw new AnswerTooLargeException();
    }

    public async Task<ImmutableArray<Job>> ReadJobsPage(string after) => _pages.After(after, await FindJobs(null));

    public Task<ImmutableArray<string>> ReadOuterNames(string? principal, string team) =>
        Read(machine => machine.Services.OuterNames(principal, team));

    public Task<ImmutableArray<ExpiredJob>> ReadExpiredJobs(string? id) => Read(machine => machine.Jobs.Expired.Read(id));

    public Task<JobResult> ChangeJob(JobChange change) =>
        _scheduler.Ask((machine, turn) => machine.Jobs.Change(change, turn), change.Principal);

    public Task<IndexPage?> ReadIndices(IndexQuery query) => Read(machine => machine.Jobs.ReadIndices(query));

    public Task<QueueView> ReadQueue(string? principal) => Read(machine => machine.QueueRequests.Read(principal));

    public Task<ImmutableArray<WorkUsage>> ReadUsage(string? principal, DateTimeOffset since) =>
        Read(machine => machine.QueueRequests.ReadUsage(principal, since));

    public Task<ImmutableArray<QueueGrant>> ReadQueueGrants() => Read(machine => machine.QueueRequests.Grants);

    public Task<ServiceResult> SetQueueGrant(string role, QueueGrant? grant) =>
        _scheduler.Ask((machine, _) => machine.QueueRequests.SetGrant(role, grant));

    public Task<ImmutableArray<VolumeOperation>> ReadOperations(string? serviceId) => Read(machine => machine.Volumes.Read(serviceId));

    public Task<VolumeOperation?> FindOperation(string id) => Read(machine => machine.Volumes.Find(id));

    public Task<BackupRecord?> ReadBackups(string serviceId) => Read(machine => machine.Volumes.BackupsOf(serviceId));

    public Task<VolumeResult> StartOperation(VolumeRequest request) =>
        _scheduler.Ask((machine, _) => machine.Volumes.Requests.Start(request), request.Principal);

    public Task<VolumeResult> CancelOperation(string id, string? principal) =>
        _scheduler.Ask((machine, _) => machine.Volumes.Requests.Cancel(id, principal), principal);

    public Task<RouteUpdate?> ReadRoutes(RouteCursor cursor, string[] lagging) => _scheduler.ReadRoutes(cursor, lagging);

    public Task<PublishGrant[]> ReadGrants() => Read(machine => machine.Services.Publishing.Grants);

    public Task<ServiceResult> SetGrant(string role, PublishGrant? grant) =>
        _scheduler.Ask((machine, _) => machine.Services.Publishing.SetGrant(role, grant));

    private Task<ImmutableArray<Job>> FindJobs(string? id) => Read(machine => machine.Jobs.Read(id));

    private async Task<T> Read<T>(Func<SchedulerMachine, T> read)
    {
        await _scheduler.Read(); // This fails if another scheduler has taken over.
        return await _scheduler.Ask((machine, _) => read(machine));
    }

    /// <summary>A write that the registry refuses would restart the scheduler of all services.</summary>
    private string? TooLarge(IEnumerable<ServiceDefinition> versions) =>
        versions.Sum(version => serializer.SerializeToArray(version).LongLength) is > MaxChangeBytes and var bytes
            ? $"The changed definitions have {bytes >> 20} MiB, and the limit is {MaxChangeBytes >> 20} MiB. Change fewer at a time."
            : null;

    private Task<ServiceResult> Ask(string? principal, Func<ServiceRequests, ServiceResult> request) =>
        _scheduler.Ask((machine, _) => request(machine.Services.Requests), principal);

    private ServiceScheduler NewScheduler()
    {
        var store = new RegistryServiceStore(registry, new(serializer), ServiceRecords.Names, TimeProvider.System);
        return instruments.Scheduler = new(store, cluster, access, TimeProvider.System, log);
    }

    private async Task Run(CancellationToken stop)
    {
        while (true)
        {
            await _scheduler.Run(stop);
            await Task.Delay(RestartPause, stop);
            _scheduler = NewScheduler();
        }
    }

    private async Task WatchSilos(CancellationToken stop)
    {
        while (true)
        {
            await silos.Changed.WaitAsync(stop);
            cluster.Connection.RaiseChanged();
            _scheduler.ExcuseOutage();
        }
    }

    private async Task WakeEndpoints(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(stop))
        {
            if (_scheduler.NeedsRouters) grains.Endpoints().Wake().Ignore();
        }
    }
}
