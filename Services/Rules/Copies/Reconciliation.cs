namespace MesosOrleans.Services;

internal readonly record struct RolloutProgress(int Available, int Wanted, bool IsDone);

/// <summary>What must happen to a service now, and when to look at it again.</summary>
internal sealed class Reconciliation(DateTimeOffset now)
{
    public DateTimeOffset Now => now;

    public List<CopyState> Stops { get; } = [];

    /// <summary>Ended copies without volumes whose numbers are not needed any more.</summary>
    public List<CopyState> Forgotten { get; } = [];

    public List<LaunchDemand> Launches { get; } = [];

    public LaunchQueue? Queue { get; set; }

    /// <summary>Null if the numbers stay as they are.</summary>
    public CopyNumbers? Numbers { get; set; }

    public RolloutProgress Progress { get; set; }

    public int Wanted { get; set; }

    public string? HoldReason { get; set; }

    public DateTimeOffset? WakeAt { get; private set; }

    public void WakeBy(DateTimeOffset at) => WakeAt = at > now && !(WakeAt <= at) ? at : WakeAt;

    /// <summary>A time that has not come yet becomes a time to wake.</summary>
    public bool IsDue(DateTimeOffset at)
    {
        WakeBy(at);
        return at <= now;
    }
}
