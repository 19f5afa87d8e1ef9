using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>What the allocator grain does, around the same rules.</summary>
internal sealed class AllocatorActivation : SimulatedActivation
{
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(1);

    private readonly HierarchicalAllocator _allocator;
    private readonly AllocatorIntake _intake;
    private readonly OfferPacing _pacing;
    private readonly QuotaAudit _audit;
    private AllocationOrders _orders = new();
    private int _missing;
    private bool _raised;
    private int _alarms;

    public AllocatorActivation(SimulatedCluster cluster, SimulatedProcess silo)
        : base(cluster, silo)
    {
        _allocator = new HierarchicalAllocator(new AllocatorSettings(cluster.Settings.Roles, cluster.Settings.AllocationInterval)
        {
            ImplicitRoles = cluster.Settings.ImplicitRoles,
            OfferTimeout = cluster.Settings.OfferTimeout,
        });
        _intake = new AllocatorIntake(_allocator);
        _pacing = new OfferPacing(_allocator, _intake);
        _audit = new QuotaAudit(_allocator, _intake);
    }

    public ImmutableArray<OfferRequest> ReportLedger(LedgerReport report)
    {
        var mayGrant = _pacing.MayGrant(report, isGatewayJammed: false);
        Take(report);
        var grants = mayGrant ? _allocator.Grant(report.SlaveId, World.GetUtcNow()) : [];
        if (_allocator.HasMore)
            Raise();
        SetAlarm();
        return grants;
    }

    private void Take(LedgerReport report)
    {
        if (_intake.Take(report, World.GetUtcNow()))
            AskAgain(report.SlaveId, OfferPacing.RecheckDelay);
    }

    public bool Take(FrameworkReport report)
    {
        _intake.Take(report);
        Raise();
        return true;
    }

    public AllocationOrders ReadOrders() => _orders;

    public AllocationOrders Follow(Services.AgentQuery query)
    {
        if (_orders.Opened.SequenceEqual(query.Opened) && query.HasHoldsOf(_orders)) return _orders;

        _orders = _orders with { Opened = query.Opened };
        RefreshOrders();
        foreach (var slave in _allocator.PlanRescindsForHolds())
            Ask(() => Cluster.Silos.Slave(slave).Runs(grain => grain.RescindOffers()), _ => { });
        return _orders;
    }

    public bool IsReady => _pacing.IsReady;

    public UsageReport ReadUsage() => _allocator.MeasureUsage();

    public void RefreshOrders()
    {
        var stored = Cluster.Services?.Store.All(AgentHold.Kind).ToImmutableDictionary(hold => hold.Key, hold => hold.Value.Total) ?? [];
        _orders =
            _orders with { Deactivated = [.. Cluster.Records.Deactivated], Holds = Cluster.Machinery.ReadHolds(_orders.Holds, stored) };
        if (Cluster.Maintenance is not null || Cluster.Services is not null)
            _allocator.SetOrders(_orders = _orders.WithCordons(Cluster.Maintenance?.Stored.Cordons() ?? []));
        Raise();
    }

    public bool RemoveSlave(SlaveId slave)
    {
        _intake.RemoveSlave(slave);
        SetAlarm();
        return true;
    }

    public bool RemoveFramework(FrameworkId framework)
    {
        _intake.RemoveFramework(framework);
        Raise();
        return true;
    }

    public void Wake()
    {
        if (_pacing.IsReady || _missing > 0)
            return;
        _missing = 1;
        Ask(
            () => Cluster.Silos.Registrar().Hears((RegistrarActivation registrar, Action<RegistryReading> reply) => registrar.Read(reply)),
            Gather,
            () => _missing = 0);
    }

    protected override void Closed()
    {
    }

    /// <summary>Asks everybody for what they hold; one that does not answer and it begins anew.</summary>
    private void Gather(RegistryReading registry)
    {
        _missing += registry.Frameworks.Length + registry.Slaves.Length;
        var failed = false;
        foreach (var framework in registry.Frameworks)
        {
            Ask(
                () => Cluster.Silos.Framework(framework).Hears((FrameworkActivation grain, Action<FrameworkReport?> reply) => reply(grain.ReportToAllocator())),
                report =>
                {
                    if (report is not null)
                        Take(report);
                    One();
                },
                Fail);
        }

        foreach (var slave in registry.Slaves)
        {
            Ask(
                () => Cluster.Silos.Slave(slave).Hears((SlaveActivation grain, Action<LedgerReport> reply) => reply(grain.ReportLedger())),
                report =>
                {
                    Take(report);
                    One();
                },
                Fail);
        }

        One();

        void Fail()
        {
            failed = true;
            One();
        }

        void One()
        {
            if (--_missing > 0 || failed)
                return;
            if (Cluster.Quota is { } quota)
            {
                _allocator.SetQuotas(Cluster.Machinery.Quotas(quota.Stored));
                Audit([], registry);
                Every(TimeSpan.FromSeconds(1), () => MaintainQuota(quota));
            }

            _pacing.IsReady = true;
            RefreshOrders();
        }
    }

    private void MaintainQuota(QuotaModel quota)
    {
        quota.TightenIfDue(_allocator);
        _allocator.SetQuotas(Cluster.Machinery.Quotas(quota.Stored));
        foreach (var slave in _allocator.PlanRescinds())
            Ask(() => Cluster.Silos.Slave(slave).Runs(grain => grain.RescindOffers()), _ => { });
        if (_audit.IsDue(World.GetUtcNow()))
        {
            var known = _audit.Begin(World.GetUtcNow());
            Ask(
                () => Cluster.Silos.Registrar().Hears((RegistrarActivation grain, Action<RegistryReading> reply) => grain.Read(reply)),
                reading => Audit(known, reading));
        }

        SetAlarm();
        if (_allocator.HasMore)
            Raise();
    }

    private void Audit(SlaveId[] known, RegistryReading reading) => _audit.Finish(
        known, [.. reading.Slaves.Select(slave => Cluster.Machinery.Audited(reading.Registry.Slaves[slave].Info))],
        reading.Unreachable.Contains);

    private void Raise()
    {
        if (!_raised)
        {
            _raised = true;
            After(Gathering, Allocate);
        }
    }

    private void Allocate()
    {
        _raised = false;
        if (!_pacing.IsReady)
            return;
        var wave = _allocator.Allocate(World.GetUtcNow(), OfferPacing.WaveSize);
        for (var next = 0; next < wave.Count;)
        {
            var (slave, requests) = OfferPacing.NextCall(wave, ref next);
            Propose(slave, requests);
        }

        if (_allocator.HasMore)
            After(OfferPacing.WaveTimeout, Raise);
        else
            SetAlarm();
    }

    private void Propose(SlaveId slave, ImmutableArray<OfferRequest> requests) => Ask(
        () => Cluster.Silos.Slave(slave).Hears((SlaveActivation grain, Action<LedgerReport> reply) => reply(grain.Offer(requests))),
        report =>
        {
            Take(report);
            Raise();
        },
        () => AskAgain(slave, Cluster.Settings.AllocationInterval));

    private void AskAgain(SlaveId slave, TimeSpan pause) => After(pause, () =>
    {
        if (_intake.Knows(slave))
            Propose(slave, []);
    });

    private void SetAlarm()
    {
        if (_pacing.ScheduleAlarm(World.GetUtcNow()) is not { } due)
            return;
        var alarm = ++_alarms;
        After(due, () =>
        {
            if (alarm != _alarms)
                return;
            _pacing.RecordAlarmFired();
            Raise();
        });
    }
}
