using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Bytes that a team takes beyond its <c>disk</c> and the sizes of its volumes.</summary>
/// <param name="Team">The name of its cgroup.</param>
/// <param name="Container">Set if a running container has written them.</param>
/// <param name="Sandbox">Set if they lie in an ended sandbox. With neither, they lie in an idle volume.</param>
/// <param name="Bytes">How many.</param>
internal sealed record DiskExcess(string Team, ContainerId? Container, string? Sandbox, long Bytes)
{
    /// <summary>The part of an ended sandbox that lay within its task's <c>disk</c>.</summary>
    public long Asked { get; init; }

    /// <summary>What a running container has outside its volumes.</summary>
    public long Own { get; init; }

    /// <summary>This is the sum of ended sandboxes that are too many to name. They are named once the larger ones have gone.</summary>
    public bool IsUnlisted { get; init; }
}

/// <summary>What a filling disk costs one team.</summary>
/// <param name="Team">The name of its cgroup.</param>
/// <param name="Deleted">Ended sandboxes that go now.</param>
/// <param name="IsStopped">The team must write no more.</param>
/// <param name="Killed">Its container that ends now, or null.</param>
/// <param name="Excused">The bytes that do not count when the age of all sandboxes is limited.</param>
internal sealed record DiskBlame(string Team, IReadOnlyList<string> Deleted, bool IsStopped, DiskExcess? Killed, long Excused)
{
    public bool FreesRoom => Deleted is not [] || Killed is not null;

    /// <param name="team">What it takes.</param>
    /// <param name="free">The disk's free bytes, to which those of the deleted sandboxes are added.</param>
    /// <param name="headroom">The bytes that should stay free.</param>
    /// <param name="floor">No task ends for fewer bytes.</param>
    public static DiskBlame Of(IGrouping<string, DiskExcess> team, ref long free, long headroom, long floor)
    {
        var own = team.OrderByDescending(one => one.Bytes).ToList();
        List<string> deleted = [];
        foreach (var ended in own.Where(one => one.Sandbox is not null))
        {
            if (free >= headroom) break;

            deleted.Add(ended.Sandbox!);
            free += ended.Bytes;
        }

        free += own.Where(one => one.IsUnlisted).Sum(one => one.Bytes);

        // A team that could not even double the free space has not filled the disk.
        var least = Math.Max(free, floor);
        var lasting = own.FindAll(one => one is { Sandbox: null, IsUnlisted: false });
        var running = lasting.FindAll(one => one.Container is not null);
        var isStopped = free < headroom / 2 && lasting.Sum(one => one.Bytes) > least;
        var killed = isStopped && running.Sum(one => one.Bytes) > least ? running[0] : null;
        return new(team.Key, deleted, isStopped, killed, Unasked(own));
    }

    /// <summary>Ended tasks may have had the same room one after the other, so only the largest request among them is credited.</summary>
    public static long Unasked(IEnumerable<DiskExcess> ofTeam) =>
        ofTeam.Sum(one => one.Bytes) - ofTeam.Select(one => one.Asked).DefaultIfEmpty().Max();
}
