using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>
/// Lets a cgroup isolator take containers that were not written or started for it. One that began before the isolator was turned on has
/// no cgroup, which its checks, execs and updates must not try to enter.
/// </summary>
/// <param name="inner">The cgroup isolator.</param>
/// <param name="cgroupOf">The cgroup that it makes for a container.</param>
/// <param name="fallback">Measures a recovered container that has no cgroup.</param>
/// <param name="minimum">Is added to a new container's request, so that one without the resource gets the lowest limit.</param>
internal sealed class TolerantIsolator(
    IIsolator inner, Func<ContainerId, string> cgroupOf, IIsolator? fallback = null, Resources? minimum = null) : IIsolator, IDisposable
{
    public bool MakesCgroups => true;

    public IIsolation Prepare(ContainerSpec spec) =>
        inner.Prepare(minimum is { } least && IsLacking(spec, least) ? spec with { Resources = spec.Resources + least } : spec);

    public IIsolation Recover(ContainerSpec spec)
    {
        if (Directory.Exists(cgroupOf(spec.Id))) return inner.Recover(spec);
        return fallback?.Recover(spec) ?? new NoIsolation();
    }

    public void Count(ContainerId cgroup) => inner.Count(cgroup);

    public Task CleanUpAllBut(IReadOnlySet<ContainerId> known) => inner.CleanUpAllBut(known);

    public void Dispose() => (inner as IDisposable)?.Dispose();

    private static bool IsLacking(ContainerSpec spec, Resources least) => least.List.All(one => spec.Resources.Milli(one.Name) <= 0);

    private sealed class NoIsolation : IIsolation;
}
