using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Hosting;
using MesosOrleans.Metrics;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using MesosOrleans.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Storage;

namespace MesosOrleans.Allocation;

/// <summary>
/// Hosts one <see cref="HierarchicalAllocator"/>: feeds it what slaves and frameworks report and carries its proposals to the slaves' ledgers, which decide.
/// Event-driven: each report asks for an allocation; what arrives meanwhile shares the next one. After an activation it asks everybody for what they hold before it proposes anything.
/// </summary>
/// <remarks>Reentrant, so that offers go on while an operator's order waits for the log.</remarks>
[GrainType("allocator"), Reentrant]
internal sealed partial class AllocatorGrain : Grain, IAllocatorGrain, IInternalAllocatorGrain, IDisposable
{
    private static readonly TimeSpan MetricsInterval = TimeSpan.FromSeconds(1);

    private readonly AllocationOrdersStore _orders;
    private readonly MasterSettings _settings;
    private readonly Turnstile _turnstile;
    private readonly TimeProvider _time;
    private readonly ILogger<AllocatorGrain> _log;
    private readonly HierarchicalAllocator _allocator;
    private readonly AllocatorIntake _intake;
    private readonly OfferPacing _pacing;
    private readonly QuotaKeeper _quota;
    private readonly Pump _pump;
    private readonly WatchedFileStore<Whitelist>? _whitelistFile;
    private readonly LatencyInstruments _latency;
    private readonly AllocatorInstruments _instruments;
    private long? _since;
    private Whitelist _whitelist = Whitelist.Everybody;
    private Task _gathering = Task.CompletedTask;
    private Task _maintainingQuota = Task.CompletedTask;

    public AllocatorGrain(
        [FromKeyedServices(GrainStorageNames.Frameworks)] IGrainStorage storage,
        RegistryRecordsClient registry,
        RecordCodec codec,
        MasterSettings settings,
        MasterInstruments instruments,
        Turnstile turnstile,
        TimeProvider time,
        ILogger<AllocatorGrain> log)
    {
        _orders = new AllocationOrdersStore(new(storage, "orders", GrainContext.GrainId), registry, codec);
        _latency = instruments.Latency;
        _instruments = instruments.Allocator;
        _settings = settings;
        _turnstile = turnstile;
        _time = time;
        _log = log;
        _allocator = new HierarchicalAllocator(new AllocatorSettings(settings.Roles, settings.AllocationInterval)
        {
            ImplicitRoles = settings.ImplicitRoles,
            OfferTimeout = settings.OfferTimeout,
        });
        _intake = new AllocatorIntake(_allocator);
        _pacing = new OfferPacing(_allocator, _intake);
        _quota = new QuotaKeeper(_allocator, _intake, registry, codec, GrainFactory, settings, time);
        // Rule 7.10; a file that cannot be read yet allows no host.
        _whitelistFile = settings.Whitelist is { } path ? new WatchedFileStore<Whitelist>(path, Whitelist.Parse, Whitelist.Nobody, time, log) : null;
        _pump = new Pump(Allocate, time, e => LogFailed(log, "allocation", e));
    }

    public void Dispose()
    {
        _orders.Dispose();
        _quota.Dispose();
    }

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        this.RegisterGrainTimer(Tick, new GrainTimerCreationOptions(MetricsInterval, MetricsInterval));
        return Task.CompletedTask;

        Task Tick()
        {
            _instruments.Publish(_allocator.MeasureRoles(), _time.GetUtcNow());
            PublishQuota();
            if (_pacing.IsReady && _maintainingQuota.IsCompleted)
            {
                _maintainingQuota = MaintainQuota();
            }

            return Task.CompletedTask;
        }
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _pump.Stop();
        _instruments.Clear();
        return Task.CompletedTask;
    }

    public Task<ImmutableArray<OfferRequest>> ReportLedger(LedgerReport report)
    {
        var mayGrant = _pacing.MayGrant(report, _turnstile.IsJammed);
        Take(report);
        var grants = mayGrant ? Grant(report.SlaveId) : [];
        if (_allocator.HasMore)
        {
            Ask();
        }

        SetAlarm();
        return Task.FromResult(grants);
    }

    public async Task<ImmutableArray<ImmutableArray<OfferRequest>>> ReportLedgers(ImmutableArray<LedgerReport> reports)
    {
        var grants = ImmutableArray.CreateBuilder<ImmutableArray<OfferRequest>>(reports.Length);
        foreach (var report in reports)
        {
            grants.Add(await ReportLedger(report));
        }

        return grants.MoveToImmutable();
    }

    public async Task RemoveSlave(SlaveId slave)
    {
        _intake.RemoveSlave(slave);
        SetAlarm();
        if ((await ReadOrders()).Deactivated.Contains(slave))
        {
            await Order(orders => orders.Forget(slave));
        }
    }

    public Task SetFramework(FrameworkReport report)
    {
        Take(report);
        return Task.CompletedTask;
    }

    public Task RemoveFramework(FrameworkId framework)
    {
        _intake.RemoveFramework(framework);
        Ask();
        return Task.CompletedTask;
    }

    public Task Wake()
    {
        ReadWhitelist();
        if (!_pacing.IsReady && _gathering.IsCompleted)
        {
            _gathering = Gather();
        }
        else if (_pacing.IsReady && _refreshing.IsCompleted)
        {
            _refreshing = RefreshOrders();
        }

        return Task.CompletedTask;
    }

    async Task<ImmutableDictionary<string, RoleQuota>> IInternalAllocatorGrain.ReadQuotas()
    {
        await _quota.EnsureLoaded();
        return _allocator.Quotas;
    }

    async Task<ImmutableArray<TeamShare>> IInternalAllocatorGrain.ShareMemory(SlaveId agent, ImmutableArray<TeamUse> uses)
    {
        await _quota.EnsureLoaded();
        return [.. uses.Select(use => _quota.Memory.Report(agent, use, _allocator.Quotas, _time.GetUtcNow()))];
    }

    async Task<UsageReport> IInternalAllocatorGrain.ReadUsage()
    {
        await _quota.EnsureLoaded();
        return _quota.MeasureUsage();
    }

    async Task<QuotaRefusal?> IInternalAllocatorGrain.UpdateQuota(QuotaUpdate update)
    {
        await Wake();
        await _gathering;
        var refusal = _pacing.IsReady
            ? await _quota.Update(update)
            : throw new InvalidOperationException("the allocator is still recovering; try again");
        PublishQuota();
        Ask();
        _ = _quota.RescindOffers(_allocator.PlanRescinds());
        return refusal;
    }

    private void PublishQuota() => _instruments.Quota.Publish(_allocator.Quotas.IsEmpty ? null : _allocator.MeasureUsage());

    private async Task MaintainQuota()
    {
        try
        {
            await _quota.Maintain();
        }
        catch (Exception e)
        {
            LogFailed(_log, "reading the registry for quota", e);
        }

        SetAlarm();
        if (_allocator.HasMore)
        {
            Ask();
        }
    }

    /// <summary>There is a reason to allocate.</summary>
    private void Ask()
    {
        _since ??= _time.GetTimestamp();
        _pump.Raise();
    }

    private void ReadWhitelist()
    {
        if (_whitelistFile?.Current is { } list && list != _whitelist)
        {
            _whitelist = list;
            _allocator.SetWhitelist(list);
            Ask();
        }
    }

    /// <summary>Asks all slaves and frameworks for what they hold; until then nothing is proposed (design, "Offers and launches").</summary>
    private async Task Gather()
    {
        try
        {
            var registry = await GrainFactory.Registrar().Read();
            await ReadOrders();
            await _quota.EnsureLoaded();
            var frameworks = registry.Frameworks.Select(id => GrainFactory.Framework(id).ReportToAllocator());
            foreach (var report in await Task.WhenAll(frameworks))
            {
                if (report is not null)
                {
                    Take(report);
                }
            }

            foreach (var report in await Task.WhenAll(registry.Slaves.Select(info => GrainFactory.Slave(info.Id!.Value).ReportLedger())))
            {
                Take(report);
            }

            _quota.Audit.Finish([], registry);
            _pacing.IsReady = true;
            Ask();
            LogReady(_log, registry.Slaves.Length, registry.Frameworks.Length);
        }
        catch (Exception e)
        {
            LogFailed(_log, "gathering what slaves and frameworks hold", e);
        }
    }

    private void Take(FrameworkReport report)
    {
        if (!_intake.Take(report))
        {
            LogUnknownRole(_log, report.FrameworkId.Value, string.Join(", ", report.Roles.Select(role => role.Name).Where(role => !_allocator.Knows(role))));
        }

        Ask();
    }

    private void Take(LedgerReport report)
    {
        if (_intake.Take(report, _time.GetUtcNow()))
        {
            _ = AskAgain(report.SlaveId, OfferPacing.RecheckDelay);
        }

        Follow(report);
    }

    [LoggerMessage(401, LogLevel.Information, "The allocator knows {Slaves} slaves and {Frameworks} frameworks and begins to offer")]
    private static partial void LogReady(ILogger log, int slaves, int frameworks);

    [LoggerMessage(403, LogLevel.Warning, "Framework {FrameworkId} has role {Role}, which is not among --roles: it is offered nothing")]
    private static partial void LogUnknownRole(ILogger log, string frameworkId, string role);

    [LoggerMessage(402, LogLevel.Warning, "The allocator: {What} failed, trying again")]
    private static partial void LogFailed(ILogger log, string what, Exception reason);
}
