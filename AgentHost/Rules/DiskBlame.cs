using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>The bytes that a container of a team, or the sandbox that it has left, takes beyond its <c>disk</c> and its volumes.</summary>
internal sealed record DiskExcess(string Team, ContainerId Container, string Sandbox, long Bytes, bool IsRunning);

/// <summary>Makes a filling disk cost the team that takes most of it without having asked, before it costs any other.</summary>
/// <param name="Deleted">Ended sandboxes that go now.</param>
/// <param name="Killed">A container that ends now, or null.</param>
/// <param name="Excused">The bytes that do not count when the age of all sandboxes is limited.</param>
internal sealed record DiskBlame(IReadOnlyList<DiskExcess> Deleted, DiskExcess? Killed, long Excused)
{
    /// <param name="excesses">Of all teams.</param>
    /// <param name="free">The disk's free bytes.</param>
    /// <param name="headroom">The bytes that should stay free.</param>
    public static DiskBlame Of(IEnumerable<DiskExcess> excesses, long free, long headroom)
    {
        var largest = excesses.GroupBy(one => one.Team).MaxBy(team => team.Sum(one => one.Bytes));
        var own = largest?.OrderByDescending(one => one.Bytes).ToList() ?? [];

        List<DiskExcess> deleted = [];
        foreach (var ended in own.Where(one => !one.IsRunning))
        {
            if (free >= headroom) break;

            deleted.Add(ended);
            free += ended.Bytes;
        }

        // A team that could not even double the free space has not filled the disk.
        var running = own.FindAll(one => one.IsRunning);
        var mustKill = free < headroom / 2 && running.Sum(one => one.Bytes) > Math.Max(free, headroom / 10);
        return new(deleted, mustKill ? running[0] : null, own.Sum(one => one.Bytes));
    }
}
