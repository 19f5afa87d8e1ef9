using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Allocation;

/// <summary>What operators order: kept, and told to the slaves that it is about.</summary>
public sealed partial class AllocatorGrain
{
    public Task<AllocationOrders> ReadOrders() => Task.FromResult(_orders.State.Orders);

    public Task SetWeights(ImmutableDictionary<string, double> weights) =>
        Order(_orders.State.Orders with { Weights = _orders.State.Orders.Weights.SetItems(weights) });

    public async Task<string?> SetActive(SlaveId slave, bool isActive)
    {
        var orders = _orders.State.Orders;
        var objection = isActive ? orders.ObjectionToReactivate(slave) : null;
        if (objection is null)
        {
            await Order(isActive ? orders.Forget(slave) : orders.Deactivate(slave));
            if (!isActive)
            {
                // A grant may be on its way: a slave that is asked meanwhile says what became of it.
                _ = AskAgain(slave, TimeSpan.Zero);
            }
            else if (orders.Drains.ContainsKey(slave))
            {
                _ = Tell(slave, grain => grain.Drain(null));
            }
        }

        return objection;
    }

    public async Task Drain(SlaveId slave, SlaveDrain drain)
    {
        await Order(_orders.State.Orders.Drain(slave, drain));
        _ = Tell(slave, grain => grain.Drain(drain));
    }

    /// <summary>Only within a call to the grain: the record takes one change at a time.</summary>
    private async Task Order(AllocationOrders orders)
    {
        if (ReferenceEquals(orders, _orders.State.Orders))
        {
            return;
        }

        try
        {
            _orders.State.Orders = orders;
            await _orders.WriteStateAsync();
        }
        catch
        {
            // The state in memory has stepped already and is not to be trusted.
            DeactivateOnIdle();
            throw;
        }

        _allocator.SetOrders(orders);
        Ask();
    }

    /// <summary>A slave shows whether it does what is ordered. A proposal that was on its way when it was deactivated becomes an offer after all, which changes its ledger.</summary>
    private void Follow(LedgerReport report)
    {
        var orders = _orders.State.Orders;
        if (orders.IsToBeTold(report))
        {
            _ = Tell(report.SlaveId, grain => grain.Drain(orders.Drains.GetValueOrDefault(report.SlaveId)));
        }

        if (orders.Deactivated.Contains(report.SlaveId))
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
