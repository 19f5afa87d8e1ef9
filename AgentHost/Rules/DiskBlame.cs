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

    /// <summary>This is the sum of ended sandboxes that are too many to name. They are named once the larger ones have gone.</summary>
    public bool IsUnlisted { get; init; }
}

/// <summary>Makes a filling disk cost the team that takes most of it without having asked, before it costs any other.</summary>
/// <param name="Deleted">Ended sandboxes that go now.</param>
/// <param name="Stopped">The team that must write no more, or null.</param>
/// <param name="Killed">Its container that ends now, or null.</param>
/// <param name="Excused">The bytes that do not count when the age of all sandboxes is limited.</param>
internal sealed record DiskBlame(IReadOnlyList<string> Deleted, string? Stopped, DiskExcess? Killed, long Excused)
{
    /// <param name="excesses">Of all teams.</param>
    /// <param name="free">The disk's free bytes.</param>
    /// <param name="headroom">The bytes that should stay free.</param>
    public static DiskBlame Of(IEnumerable<DiskExcess> excesses, long free, long headroom)
    {
        var largest = excesses.GroupBy(one => one.Team).MaxBy(Unasked);
        var own = largest?.OrderByDescending(one => one.Bytes).ToList() ?? [];

        // A team with so little has not filled the disk.
        var total = Unasked(own);
        if (total < headroom / 2) return new([], null, null, total);

        List<string> deleted = [];
        foreach (var ended in own.Where(one => one.Sandbox is not null))
        {
            if (free >= headroom) break;

            deleted.Add(ended.Sandbox!);
            free += ended.Bytes;
        }

        free += own.Where(one => one.IsUnlisted).Sum(one => one.Bytes);

        // A team that could not even double the free space has not filled the disk.
        var least = Math.Max(free, headroom / 10);
        var lasting = own.FindAll(one => one is { Sandbox: null, IsUnlisted: false });
        var running = lasting.FindAll(one => one.Container is not null);
        var isStopped = free < headroom / 2 && lasting.Sum(one => one.Bytes) > least;
        var killed = isStopped && running.Sum(one => one.Bytes) > least ? running[0] : null;
        return new(deleted, isStopped ? largest!.Key : null, killed, total);
    }

    /// <summary>Ended tasks may have had the same room one after the other, so only the largest request among them is credited.</summary>
    private static long Unasked(IEnumerable<DiskExcess> ofTeam) =>
        ofTeam.Sum(one => one.Bytes) - ofTeam.Select(one => one.Asked).DefaultIfEmpty().Max();
}
