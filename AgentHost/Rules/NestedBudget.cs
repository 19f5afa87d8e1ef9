using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>The CPUs and memory of a container. Requests are in thousandths of a CPU and of a megabyte.</summary>
internal sealed record ContainerShare(long Cpus, long Mem, double? CpusLimit = null, double? MemLimit = null)
{
    public static ContainerShare Of(Resources resources, ResourceLimits limits) =>
        new(resources.Milli("cpus"), resources.Milli("mem"), limits.Cpus, limits.Mem);

    public Resources ToResources() => Resources.Of(Resource.Scalar("cpus", Cpus), Resource.Scalar("mem", Mem)).Allocatable;

    public ResourceLimits ToLimits() => new(CpusLimit, MemLimit);

    public double MostCpus() => CpusLimit ?? Cpus / 1000.0;

    public double MostMem() => MemLimit ?? Mem / 1000.0;
}

/// <summary>
/// The cgroups of a nested container lie beside its parent's, so the parent gives up what its children hold. Together they then get no more
/// than the executor was offered.
/// </summary>
internal static class NestedBudget
{
    /// <summary>The executor process itself needs this much, whatever its children take.</summary>
    private const long ParentMemMin = 64_000, ParentCpusMin = 10;

    public static ContainerShare Left(ContainerShare total, IEnumerable<ContainerShare> children) => children.Aggregate(total,
        (left, child) => new(left.Cpus - child.Cpus, left.Mem - child.Mem,
            Less(left.CpusLimit, child.MostCpus()), Less(left.MemLimit, child.MostMem())));

    /// <summary>What the parent's own cgroups get.</summary>
    public static (Resources Resources, ResourceLimits Limits) OfParent(
        Resources resources, ResourceLimits limits, IReadOnlyCollection<ContainerShare> children)
    {
        if (children.Count == 0) return (resources, limits);
        var total = ContainerShare.Of(resources, limits);
        var left = Left(total, children);
        var own = new ContainerShare(
            Math.Max(left.Cpus, Math.Min(total.Cpus, ParentCpusMin)), Math.Max(left.Mem, Math.Min(total.Mem, ParentMemMin)));
        return (resources.Where(entry => entry.Name is not ("cpus" or "mem")) + own.ToResources(),
            new(left.CpusLimit > own.MostCpus() ? left.CpusLimit : null, left.MemLimit > own.MostMem() ? left.MemLimit : null));
    }

    /// <summary>A container with an image cannot join its parent's cgroups. Without resources, it takes half of what is left.</summary>
    public static ContainerShare HalfOf(ContainerShare left) => new(left.Cpus / 2, left.Mem / 2);

    /// <summary>Why the parent cannot give this share, or null.</summary>
    public static string? Validate(ContainerShare wanted, ContainerShare left) => wanted switch
    {
        { Cpus: <= 0 } or { Mem: <= 0 } => "The container needs both cpus and mem of its parent: give both in 'resources'",
        _ when !(wanted.MostCpus() >= wanted.Cpus / 1000.0 && wanted.MostMem() >= wanted.Mem / 1000.0) =>
            "The container's 'limits' must be at least its 'resources'",
        _ when wanted.Cpus > left.Cpus || wanted.Mem > left.Mem
            || wanted.MostCpus() > left.MostCpus() || wanted.MostMem() > left.MostMem() =>
            $"The container's resources or limits exceed what its parent has left, {left.ToResources()}",
        _ => null,
    };

    private static double? Less(double? limit, double part) => limit is double.PositiveInfinity ? limit : limit - part;
}
