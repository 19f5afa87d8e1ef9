using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.Mesos;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>Puts every container into the same cgroups, which somebody else limits and removes.</summary>
internal sealed class MembershipIsolator(ImmutableArray<CgroupMembership> cgroups) : IIsolator
{
    private readonly Isolation _same = new(LaunchIsolation.None with { Cgroups = cgroups });

    public bool MakesCgroups => true;

    public IIsolation Prepare(ContainerSpec spec) => _same;

    public IIsolation Recover(ContainerSpec spec) => _same;

    private sealed record Isolation(LaunchIsolation Launch) : IIsolation;
}
