using System.Collections.Immutable;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>The isolators of an agent, in the order in which they prepare and clean up.</summary>
internal sealed record IsolatorSet(ImmutableArray<IIsolator> All) : IDisposable
{
    /// <summary>Null without cgroups.</summary>
    public Cgroups.CgroupLayout? Layout { get; init; }

    /// <summary>Makes the same isolators for another root.</summary>
    public Func<Cgroups.CgroupLayout, ImmutableArray<IIsolator>>? OpenIn { get; init; }

    /// <summary>What the names mean (rule 16.1, with its deprecated words), each once.</summary>
    public static ImmutableArray<string> NamesOf(IEnumerable<string> isolation) =>
        [.. isolation.SelectMany(name => MesosIsolator.Find(name)?.Ours ?? [name]).Distinct(StringComparer.Ordinal)];

    /// <summary>The isolators of one container.</summary>
    public ImmutableArray<IIsolator> Of(ContainerSpec spec) =>
        spec.SharesCgroups ? [.. All.Where(one => !one.MakesCgroups), new ParentCgroupsIsolator()] : All;

    /// <summary>Removes what they keep for containers to come.</summary>
    public void Dispose()
    {
        foreach (var isolator in All) (isolator as IDisposable)?.Dispose();
    }
}
