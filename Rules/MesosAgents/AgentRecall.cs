namespace MesosOrleans.MesosAgents;

/// <summary>
/// Decides when a Mesos agent must register again although its session lives. It reports an executor's exit only once, and a load
/// balancer may have given that message to a silo that died. The executor's resources would then stay in use.
/// </summary>
internal sealed class AgentRecall
{
    /// <summary>Lets the load balancer notice the change, and makes one recall of a rolling restart.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMinutes(2);

    private long? _membership;
    private DateTimeOffset? _dueAt;

    public bool IsDue(long membership, bool hasExecutors, DateTimeOffset now)
    {
        Observe(membership, isUpToDate: !hasExecutors, now);
        return _dueAt <= now;
    }

    public void RecordRegistration(long membership, DateTimeOffset now) => Observe(membership, isUpToDate: true, now);

    private void Observe(long membership, bool isUpToDate, DateTimeOffset now)
    {
        if (membership != (_membership ?? membership))
        {
            _dueAt = now + Delay;
        }
        else if (isUpToDate && _dueAt <= now)
        {
            _dueAt = null;
        }

        _membership = membership;
    }
}
