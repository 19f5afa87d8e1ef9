using System.Collections.Immutable;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Allocation;

/// <summary>What operators order: kept, and told to the slaves that it is about.</summary>
internal sealed partial class AllocatorGrain
{
    private AllocationOrders? _applied;
    private ImmutableArray<string> _withheld = [];
    private DateTimeOffset? _registrarElectedAt;
    private Task _refreshing = Task.CompletedTask;

    public async Task<AllocationOrders> ReadOrders()
    {
        if (_applied is null)
        {
            await Order(orders => orders);
        }

        return _applied!;
    }

    public async Task SetWeights(ImmutableDictionary<string, double> weights)
    {
        await Order(orders => orders with { Weights = orders.Weights.SetItems(weights) });
        _ = _quota.RescindOffers(_allocator.PlanRescindsForWeights(weights.Keys));
    }

    public async Task<string?> SetActive(SlaveId slave, bool isActive)
    {
        string? objection = null;
        await Order(orders => !isActive ? orders.Deactivate(slave)
            : (objection = orders.ObjectionToReactivate(slave)) is null ? orders.Forget(slave)
            : orders);
        return objection;
    }

    public Task Drain(SlaveId slave, SlaveDrain drain) => Order(orders => orders.Drain(slave, drain));

    Task IInternalAllocatorGrain.RefreshCordons(ImmutableArray<SlaveId> reactivated) =>
        Order(orders => reactivated.Aggregate(orders, (rest, slave) => rest.Forget(slave)));

    Task IInternalAllocatorGrain.Withhold(ImmutableArray<string> machines)
    {
        _withheld = machines;
        if (_applied is null) return Task.CompletedTask;

        _applied = _applied with { Withheld = machines };
        _allocator.SetOrders(_applied);
        Ask();
        return Task.CompletedTask;
    }

    Task IInternalAllocatorGrain.Open(ImmutableArray<string> agents)
    {
        if (_applied is null) return Task.CompletedTask;

        _applied = _applied with { Opened = agents };
        _allocator.SetOrders(_applied);
        Ask();
        return Task.CompletedTask;
    }

    async Task<AllocationOrders> IInternalAllocatorGrain.RefreshHolds()
    {
        await Order(orders => orders);
        await Task.WhenAll(_allocator.PlanRescindsForHolds().Select(slave => Tell(slave, grain => grain.RescindOffers())));
        return await ReadOrders();
    }

    Task IInternalAllocatorGrain.FinishDrains(ImmutableDictionary<SlaveId, SlaveDrain> drains) => Order(orders =>
        drains.Where(orders.Drains.Contains).Aggregate(orders, (rest, one) => rest.Drain(one.Key, one.Value with { IsDone = true })));

    /// <summary>Stores a change, then applies every difference: an earlier change may have been stored without an answer.</summary>
    private async Task Order(Func<AllocationOrders, AllocationOrders> change)
    {
        await _orders.Update(change);
        var before = _applied ?? new();
        var orders = _orders.Current! with { Withheld = _withheld, Opened = _applied?.Opened ?? [] };
        _allocator.SetOrders(_applied = orders);
        Ask();
        foreach (var slave in orders.Deactivated.Union(before.Deactivated))
        {
            var drain = orders.Drains.GetValueOrDefault(slave);
            if (drain != before.Drains.GetValueOrDefault(slave))
            {
                _ = Tell(slave, grain => grain.Drain(drain));
                GrainFactory.NotifyMachines();
            }
            else if (!before.Deactivated.Contains(slave))
            {
                // A grant may be on its way: a slave that is asked meanwhile says what became of it.
                _ = AskAgain(slave, TimeSpan.Zero);
            }
        }
    }

    /// <summary>Reads the orders again after a failure, and under each new registrar, which may have yet to import them.</summary>
    private async Task RefreshOrders()
    {
        try
        {
            var electedAt = (await GrainFactory.Registrar().Lead()).ElectedAt;
            if (electedAt != _registrarElectedAt || !_orders.IsSettled)
            {
                await Order(orders => orders);
                _registrarElectedAt = electedAt;
            }
        }
        catch (Exception e)
        {
            LogFailed(_log, "reading the operators' orders", e);
        }
    }

    /// <summary>A slave shows whether it does what is ordered. A proposal that was on its way when it was deactivated becomes an offer after all, which changes its ledger.</summary>
    private void Follow(LedgerReport report)
    {
        if (_applied is not { } orders)
        {
            // Gather asks every slave again once the orders are read.
            return;
        }

        if (report.Active && report.Drain != orders.Drains.GetValueOrDefault(report.SlaveId))
        {
            _ = Tell(report.SlaveId, grain => grain.Drain(orders.Drains.GetValueOrDefault(report.SlaveId)));
        }

        if (orders.Deactivated.Contains(report.SlaveId) || orders.IsClosed(report.SlaveId, report.Hostname)
            || (orders.OffersOnlyReservations(report.SlaveId, report.Hostname)
                && report.Offers.Any(offer => !offer.Resources.Unreserved.IsEmpty)))
        {
            _ = Tell(report.SlaveId, grain => grain.RescindOffers());
        }
    }

    private async Task Tell(SlaveId slave, Func<ISlaveGrain, Task> order)
    {
        try
        {
            await order(GrainFactory.Slave(slave));
        }
        catch (Exception e)
        {
            // What it shows then says whether it is to be told again.
            LogFailed(_log, "telling a slave what is ordered", e);
            _ = AskAgain(slave, _settings.AllocationInterval);
        }
    }
}
