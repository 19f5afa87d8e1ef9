using MesosOrleans.AgentHost.Containerizers.Mesos;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>Puts a nested container into its parent's cgroups, which the parent limits and removes.</summary>
internal sealed class ParentCgroupsIsolator : IIsolator
{
    public IIsolation Prepare(ContainerSpec spec) => new Isolation(LaunchIsolation.None with { Cgroups = spec.ParentCgroups });

    public IIsolation Recover(ContainerSpec spec) => Prepare(spec);

    private sealed record Isolation(LaunchIsolation Launch) : IIsolation;
}
