using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>A container that runs in a team's cgroup, or under Docker counts as the team's.</summary>
/// <param name="Id">The container.</param>
/// <param name="Parent">Its executor's container, if it is nested.</param>
/// <param name="Sandbox">A full path.</param>
/// <param name="Resources">What it has now. An executor's include those of its nested containers.</param>
/// <param name="Mark">What a restarted agent must know of it.</param>
internal sealed record TeamContainer(ContainerId Id, ContainerId? Parent, string Sandbox, Resources Resources, TeamMark Mark)
{
    private const string EndedFile = "disk-of-ended";

    /// <summary>The <c>disk</c> of a pod's ended containers, whose files stay in its volumes. Null if one had no limit.</summary>
    public long? BytesOfEnded { get; private init; } = 0;

    public long AllowedBytes => TeamDiskMeter.BytesOf(Resources.Where(entry => !entry.IsVolume)) + (BytesOfEnded ?? 0);

    /// <summary>It may use more memory than it has requested, so the quota can be what stops it.</summary>
    public bool MayBurst { get; private init; }

    private string? EndedPath { get; init; }

    public static TeamContainer Of(ContainerSpec spec, TeamMark mark)
    {
        var path = mark.RunsGroups && spec.RunDirectory is { } run ? Path.Combine(run, EndedFile) : null;
        var container = new TeamContainer(spec.Id, spec.Parent, spec.Directory, spec.Resources, mark)
        {
            EndedPath = path,
            MayBurst = mark.RunsGroups || spec.Limits.Mem > ResourceLimits.Request(spec.Resources, "mem"),
        };
        if (!File.Exists(path)) return container;

        return container with { BytesOfEnded = long.TryParse(File.ReadAllText(path), out var bytes) ? bytes : null };
    }

    /// <summary>Returns a pod's executor after the end of one of its containers, and records that for the next agent.</summary>
    public TeamContainer AfterEndOf(TeamContainer child)
    {
        var bytes = child.AllowedBytes > 0 ? BytesOfEnded + child.AllowedBytes : null;
        if (EndedPath is not null && bytes != BytesOfEnded) TeamDirectory.Save(EndedPath, $"{bytes}");
        return this with { BytesOfEnded = bytes };
    }

    public ResourceLimits Cap(ResourceLimits limits) => limits.Mem is { } wanted
        ? limits with { Mem = Math.Max(Math.Min(wanted, Mark.MaxMem), ResourceLimits.Request(Resources, "mem")) }
        : limits;
}

/// <summary>It is kept as the text of a link in the run's directory, which takes one system call to write.</summary>
/// <param name="Cgroup">The name of the team's cgroup.</param>
/// <param name="MaxMem">The megabytes up to which the container may burst.</param>
/// <param name="RunsGroups">The default executor's own <c>disk</c> is no limit for its tasks.</param>
internal sealed record TeamMark(string Cgroup, int MaxMem, bool RunsGroups)
{
    private const string Name = "team", OfGroups = "groups";

    public static TeamMark? Read(string runDirectory) => new FileInfo(Path.Combine(runDirectory, Name)).LinkTarget?.Split(' ') switch
    {
        [var cgroup, var mem, var kind] when int.TryParse(mem, out var megabytes) => new(cgroup, megabytes, kind == OfGroups),
        _ => null,
    };

    public void Write(string runDirectory) =>
        File.CreateSymbolicLink(Path.Combine(runDirectory, Name), $"{Cgroup} {MaxMem} {(RunsGroups ? OfGroups : "own")}");
}
