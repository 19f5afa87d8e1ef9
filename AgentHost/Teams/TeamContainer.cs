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
    public static TeamContainer Of(ContainerSpec spec, TeamMark mark) => new(spec.Id, spec.Parent, spec.Directory, spec.Resources, mark);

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
