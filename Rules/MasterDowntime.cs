namespace MesosOrleans;

/// <summary>
/// How long the registrar or the cluster database could not answer, as this silo saw it. That time counts against no agent and no
/// framework (invariant 8), so every deadline that can end a task leaves it out.
/// </summary>
public sealed class MasterDowntime
{
    private long _ticks;
    private volatile bool _isDatabaseDown;
    private volatile bool _isIsolated;

    /// <summary>Since the silo started.</summary>
    public TimeSpan Total => TimeSpan.FromTicks(Interlocked.Read(ref _ticks));

    /// <summary>The last probe of the cluster database failed, so grains do not wait for it.</summary>
    public bool IsDatabaseDown { get => _isDatabaseDown; set => _isDatabaseDown = value; }

    /// <summary>This silo may have been declared dead. See <see cref="Links.LinkBalance.IsIsolated"/>.</summary>
    internal bool IsIsolated { get => _isIsolated; set => _isIsolated = value; }

    /// <summary>Refuses a change before it begins, so that its outcome is known and the grain can go on.</summary>
    public void ThrowIfDatabaseDown()
    {
        if (IsDatabaseDown)
        {
            throw new TimeoutException("the cluster database does not answer; try again when it is back");
        }
    }

    public void Add(TimeSpan outage) => Interlocked.Add(ref _ticks, outage.Ticks);

    /// <summary>True if there was an outage since the caller last asked.</summary>
    /// <param name="seen">The caller's copy of <see cref="Total"/>, which this updates.</param>
    public bool HasGrown(ref TimeSpan seen)
    {
        var before = seen;
        return (seen = Total) > before;
    }
}
