namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// Says how full the disk counts when the age of all sandboxes is limited. A team's bytes are nobody's for a moment, as while the kernel
/// frees the deleted file of a killed task. So a rise counts only once it has lasted.
/// </summary>
internal sealed class DiskPressure
{
    public static readonly TimeSpan Lasting = TimeSpan.FromSeconds(30);

    private readonly Queue<(TimeSpan At, decimal Used)> _recent = [];

    /// <param name="used">The used part of the disk, without the bytes that are known to be a team's.</param>
    /// <param name="teamsWrite">A team's task runs, or has just ended.</param>
    /// <param name="now">By a clock that never goes back.</param>
    public decimal Note(decimal used, bool teamsWrite, TimeSpan now)
    {
        while (_recent.TryPeek(out var oldest) && now - oldest.At > Lasting) _recent.Dequeue();
        if (teamsWrite) _recent.Enqueue((now, used));

        return _recent.Select(one => one.Used).Append(used).Min();
    }
}
