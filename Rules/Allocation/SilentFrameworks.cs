namespace MesosOrleans.Allocation;

/// <summary>
/// The frameworks that have let an offer time out and have not answered since. A hung framework uses nothing, so DRF alone would offer
/// it the same resources again for ever.
/// <para>Each timeout pauses all silent frameworks until none of them holds an offer and the others have had time to choose. A filter on
/// one agent would not do: hung frameworks could pass an agent between them, hold its halves in turn, or fill a quota elsewhere.</para>
/// <para>The frameworks then resume one by one, oldest timeout first, so that one that has recovered gets ahead of those that hang.</para>
/// </summary>
internal sealed class SilentFrameworks(TimeSpan? offerTimeout)
{
    private static readonly TimeSpan Pause = AllocatorSettings.DefaultRefusal, ResumeInterval = TimeSpan.FromSeconds(1);

    /// <summary>Other silos may have <c>--offer_timeout</c> although this one does not.</summary>
    private readonly TimeSpan _offerLifetime = offerTimeout ?? TimeSpan.FromMinutes(1);

    private readonly List<AllocationFramework> _byTimeout = [];

    public DateTimeOffset? NextResume { get; private set; }

    public void RecordTimeout(AllocationFramework framework, DateTimeOffset now)
    {
        _byTimeout.Remove(framework);
        _byTimeout.Add(framework);
        _byTimeout.ForEach(static silent => silent.IsPaused = true);
        (framework.WasOfferedSinceTimeout, framework.TimedOutAt, NextResume) = (false, now, now + Pause);
    }

    /// <summary>The framework has answered or left. Returns true if it was paused.</summary>
    public bool Remove(AllocationFramework framework)
    {
        var wasPaused = framework.IsPaused;
        framework.IsPaused = false;
        if (_byTimeout.Remove(framework) && _byTimeout is [.., var latest] && latest.TimedOutAt + Pause < NextResume)
        {
            // A framework that answers some offers and lets others expire must not prolong the others' pause for ever.
            NextResume = latest.TimedOutAt + Pause;
        }

        return wasPaused;
    }

    /// <summary>Returns true if a framework may get offers again.</summary>
    public bool ResumeIfDue(DateTimeOffset now, List<AllocationSlave> slaves) => NextResume <= now && Resume(now, slaves);

    private bool Resume(DateTimeOffset now, List<AllocationSlave> slaves)
    {
        var paused = _byTimeout.FindAll(static silent => silent.IsPaused);
        var holders = paused.Select(static silent => silent.Holder).ToHashSet();
        // An offer that outlasts the timeout is in the stale report of a slave that may never report again.
        if (paused is not [var first, ..] || (now - paused[^1].TimedOutAt < _offerLifetime + Pause
            && slaves.Exists(slave => slave.Offers().Any(offer => holders.Contains(offer.Holder)))))
        {
            NextResume = paused.Count == 0 ? null : now + Pause;
            return false;
        }

        (first.IsPaused, NextResume) = (false, paused.Count == 1 ? null : now + ResumeInterval);
        if (first.WasOfferedSinceTimeout)
        {
            // Those offers have all ended in time.
            _byTimeout.Remove(first);
        }

        return true;
    }
}
