using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Services;

/// <summary>Keeps the framework subscribed with the workloads' roles, gives them its events, and sends their decisions.</summary>
internal sealed partial class FrameworkSession(
    string? frameworkId, IServiceCluster cluster, ServiceBook services, IReadOnlyList<IWorkload> workloads, Action<Action<Turn>> post,
    ILogger log) : IAsyncDisposable
{
    public const string FrameworkName = "services";

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1), RevivePause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ReconcileInterval = TimeSpan.FromMinutes(10), FailoverTimeout = TimeSpan.FromDays(3650);

    /// <summary>A revive has every agent offered, so a steady stream of changes must revive less often in a larger cluster.</summary>
    private static readonly TimeSpan RevivePausePerOffer = TimeSpan.FromMilliseconds(1), RevivePauseMax = TimeSpan.FromSeconds(5);

    /// <summary>Declined resources need not come back soon, because new work revives them.</summary>
    private static readonly Filters Declined = new() { RefuseSeconds = 60 };

    private readonly Dictionary<OfferId, OfferPool> _offers = [];
    private readonly List<StatusUpdate> _updates = [];
    private readonly List<TaskId> _kills = [];
    private MesosScheduler? _scheduler;
    private HashSet<string> _roles = [], _offeredRoles = [];
    private DateTimeOffset? _retryAt, _reviveAt, _reconcileAt;
    private DateTimeOffset _revivedAt;
    private long _offersSinceRevive;

    /// <summary>It is short at first, because the masters know an unstored task only once its agent is back.</summary>
    private TimeSpan _reconcilePause = frameworkId is null ? ReconcileInterval : TimeSpan.FromSeconds(10);

    public string? FrameworkId { get; private set; } = frameworkId;

    public DateTimeOffset? NextWake => _retryAt ?? new[] { _reviveAt, _reconcileAt }.Min();

    public IReadOnlyCollection<OfferPool> Offers => _offers.Values;

    private IEnumerable<string> NeededRoles => workloads.SelectMany(workload => workload.Roles).Distinct().Where(cluster.HasRole);

    /// <summary>
    /// Adds the framework's ID to the turn before each new attempt, so that a scheduler that was replaced cannot subscribe.
    /// </summary>
    public async Task Prepare(Turn turn)
    {
        // Even without services, a registered framework must kill the tasks that return from a partition.
        var isAbsent = FrameworkId is not null && _scheduler is null;
        if (_retryAt is { } retry ? retry > turn.Now : !isAbsent && NeededRoles.All(_roles.Contains))
        {
            return;
        }

        try
        {
            turn.Put(ServiceRecords.Framework, "", FrameworkId ??= (await cluster.NewFrameworkId()).Value);
        }
        catch (Exception e)
        {
            Retry(e.Message, turn);
        }
    }

    /// <summary>Call this when the turn is stored.</summary>
    public async Task Send(Turn turn)
    {
        _kills.AddRange(turn.Kills);
        if (_scheduler is { } scheduler && _retryAt is null)
        {
            Answer(scheduler, turn);
            Reconcile(scheduler, turn.Now);
        }

        _offers.Clear();
        _updates.Clear();
        if (turn.Writes.ContainsKey((ServiceRecords.Framework.Name, "")))
        {
            await Subscribe();
        }
    }

    public async ValueTask DisposeAsync()
    {
        (var scheduler, _scheduler) = (_scheduler, null);
        await (scheduler?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private async Task Subscribe()
    {
        // A working session first delivers its launches. One that has failed has nothing to wait for.
        var closing = DisposeAsync().AsTask();
        await (_retryAt is null ? closing : Task.CompletedTask);
        (_roles, _offeredRoles, _retryAt, _reconcileAt) = ([.. NeededRoles.DefaultIfEmpty("*")], [], null, null);
        var info = new FrameworkInfo
        {
            Id = new(FrameworkId!),
            Name = FrameworkName,
            Principal = cluster.Principal,
            Role = _roles.First(),
            Roles = [.. _roles],
            Checkpoint = true,
            FailoverTimeout = FailoverTimeout.TotalSeconds,
            Capabilities =
            [
                new(FrameworkCapabilityType.MultiRole), new(FrameworkCapabilityType.PartitionAware),
                new(FrameworkCapabilityType.TaskKillingState), new(FrameworkCapabilityType.GpuResources),
            ],
        };
        _ = Listen(_scheduler = await cluster.Subscribe(info, new() { AutoAcknowledge = false }));
    }

    private async Task Listen(MesosScheduler scheduler)
    {
        await foreach (var happening in scheduler.Events())
        {
            post(turn => Handle(scheduler, happening, turn));
        }
    }

    private void Handle(MesosScheduler scheduler, SchedulerEvent happening, Turn turn)
    {
        switch (scheduler == _scheduler ? happening : null)
        {
            case SchedulerEvent.Subscribed subscribed:
                LogSubscribed(log, subscribed.FrameworkId.Value);
                _offers.Clear();
                (_offeredRoles, _reconcileAt, turn.Revive) = ([.. _roles], turn.Now, true);
                if (subscribed.Again)
                {
                    services.ExcuseOutage();
                }

                break;
            case SchedulerEvent.OffersMade made:
                foreach (var offer in made.Offers)
                {
                    _offers[offer.Id] = new(offer) { IsInMaintenance = AgentDirectory.IsNear(offer.Unavailability, turn.Now) };
                }

                break;
            case SchedulerEvent.OfferRescinded rescinded:
                _offers.Remove(rescinded.OfferId);
                break;
            case SchedulerEvent.InverseOffersMade made:
                var canLeave = made.InverseOffers.ToLookup(services.Observe);
                canLeave[true].ToList().ForEach(offer => scheduler.AcceptInverseOffer(offer));
                canLeave[false].ToList().ForEach(offer => scheduler.DeclineInverseOffer(offer));
                break;
            case SchedulerEvent.TaskUpdated { Update: { Status: var status } update }:
                _updates.Add(update);
                if (!workloads.Any(workload => workload.Update(status, turn))
                    && status.State is TaskState.Staging or TaskState.Starting or TaskState.Running)
                {
                    turn.Kills.Add(status.TaskId);
                }

                break;
            case SchedulerEvent.Error error:
                _offers.Clear();
                FrameworkId = error.Message == SubscribeAnswer.Removed ? null : FrameworkId;
                Retry(error.Message, turn);
                break;
        }
    }

    private void Answer(MesosScheduler scheduler, Turn turn)
    {
        var wanted = workloads.SelectMany(workload => workload.WantedRoles).Where(_roles.Contains).ToHashSet();
        if (_offeredRoles.Except(wanted).ToList() is [_, ..] idle)
        {
            scheduler.Suppress(idle);
            _offeredRoles.ExceptWith(idle);
        }

        foreach (var pool in _offers.Values)
        {
            // After a launch, a filter on the rest would also hide the same amount when a task frees it.
            var filters = pool.Launches.Count + pool.Operations.Count == 0 ? Declined : Filters.None;
            scheduler.AcceptOperations([pool.Offer], [.. pool.Operations, OfferOperation.Launch(pool.Launches)], filters);
        }

        _kills.ForEach(task => scheduler.Kill(task));
        _kills.Clear();
        _updates.FindAll(update => !update.Status.IsReconciliation).ForEach(scheduler.Acknowledge);
        _offersSinceRevive += _offers.Count;
        var pause = Math.Clamp(RevivePausePerOffer.Ticks * _offersSinceRevive, RevivePause.Ticks, RevivePauseMax.Ticks);
        var needsRevive = wanted.Count > 0 && (turn.Revive || _reviveAt is not null || !wanted.SetEquals(_offeredRoles));
        _reviveAt = needsRevive ? _revivedAt.AddTicks(pause) : null;
        if (_reviveAt <= turn.Now)
        {
            scheduler.Revive(wanted);
            (_offeredRoles, _revivedAt, _reviveAt, _offersSinceRevive) = (wanted, turn.Now, null, 0);
        }
    }

    private void Reconcile(MesosScheduler scheduler, DateTimeOffset now)
    {
        if (_reconcileAt <= now)
        {
            _reconcileAt = now + _reconcilePause;
            _reconcilePause = _reconcilePause * 3 < ReconcileInterval ? _reconcilePause * 3 : ReconcileInterval;
            scheduler.Reconcile(workloads.SelectMany(workload => workload.Tasks)
                .Select(known => new TaskStatus { TaskId = known.Task, SlaveId = known.Agent, State = TaskState.Staging }));
            // This finds tasks that are not stored, as after a restore.
            scheduler.Reconcile();
        }
    }

    private void Retry(string reason, Turn turn)
    {
        LogRetry(log, reason);
        _retryAt = turn.Now + RetryPause;
    }

    [LoggerMessage(6400, LogLevel.Information, "The service scheduler has subscribed as framework {FrameworkId}")]
    private static partial void LogSubscribed(ILogger log, string frameworkId);

    [LoggerMessage(6401, LogLevel.Warning, "The service scheduler will subscribe again: {Reason}")]
    private static partial void LogRetry(ILogger log, string reason);
}
