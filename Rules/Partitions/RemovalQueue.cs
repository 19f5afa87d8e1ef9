using MesosOrleans.Protocol;

namespace MesosOrleans.Partitions;

/// <summary>
/// Slaves that have timed out and wait for <c>--agent_removal_rate_limit</c>. Their grains enqueue them at every ping, so a new
/// registrar rebuilds the queue. A slave whose agent has answered by its turn uses no permit.
/// </summary>
public sealed class RemovalQueue(TimeSpan interval)
{
    /// <summary>The registrar serves the queue this often, so a faster rate must save up its permits for that long.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly Queue<SlaveId> _order = new();
    private readonly HashSet<SlaveId> _waiting = [];
    private DateTimeOffset _nextPermit;

    /// <returns>False if the slave waits already.</returns>
    public bool Enqueue(SlaveId slave)
    {
        var isNew = _waiting.Add(slave);
        if (isNew)
        {
            _order.Enqueue(slave);
        }

        return isNew;
    }

    /// <summary>Takes the next slave and a permit. Call <see cref="ReturnPermit"/> if its agent turns out to be back.</summary>
    public bool TryDequeue(DateTimeOffset now, out SlaveId slave)
    {
        slave = default;
        if (now < _nextPermit || !_order.TryDequeue(out slave))
        {
            return false;
        }

        _waiting.Remove(slave);
        var earliest = interval < Period ? now - Period + interval : now;
        _nextPermit = (_nextPermit > earliest ? _nextPermit : earliest) + interval;
        return true;
    }

    public void ReturnPermit() => _nextPermit -= interval;
}
