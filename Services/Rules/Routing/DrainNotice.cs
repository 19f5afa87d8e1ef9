using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>Tells an agent with a health port whether its machine is out for maintenance.</summary>
internal static class DrainNotice
{
    /// <summary>Until the orders are known, the agent keeps what it believes.</summary>
    public static RouteUpdate? AddTo(RouteUpdate? update, RoutePull pull, SlaveInfo agent, AllocationOrders? orders)
    {
        if (pull.IsDraining is not { } believed) return update;

        var id = agent.Id!.Value;
        var isDraining = orders is null ? believed : orders.Drains.ContainsKey(id) || orders.IsCordoned(id, agent.Hostname);
        if (update is null && isDraining == believed) return null;

        var carrier = update ?? new(pull.Cursor, [], null);
        return carrier with { IsDraining = isDraining };
    }
}
