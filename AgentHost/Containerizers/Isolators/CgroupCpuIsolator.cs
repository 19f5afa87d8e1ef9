using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary><c>cgroups/cpu</c>: a share of the processors, with <c>--cgroups_enable_cfs</c> a limit.</summary>
internal sealed class CgroupCpuIsolator(CgroupLayout layout, bool quota) : IIsolator
{
    public static readonly IReadOnlyList<string> Controllers = ["cpu", "cpuacct"];

    private readonly ParentRequest _parent = ParentRequest.OfCpu(layout);

    public bool MakesCgroups => true;

    /// <inheritdoc/>
    /// <remarks>Needs cpus among the resources (rule 16.8).</remarks>
    public IIsolation Prepare(ContainerSpec spec)
    {
        if (spec.Resources.Milli("cpus") <= 0) throw new IsolatorException("it has no cpus, which cgroups/cpu needs");
        var isolation = new Isolation(layout, spec.Id, quota) { Parent = _parent };
        isolation.Create(spec.Resources, spec.Limits);
        return isolation;
    }

    public IIsolation Recover(ContainerSpec spec)
    {
        _parent.Refresh(layout.Of(Controllers[0], spec.Id));
        return new Isolation(layout, spec.Id, quota) { Parent = _parent };
    }

    public void Count(ContainerId cgroup) => _parent.Refresh(layout.Of(Controllers[0], cgroup));

    public Task CleanUpAllBut(IReadOnlySet<ContainerId> known) => CgroupIsolation.DestroyAllBut(layout, Controllers, known);

    private sealed class Isolation(CgroupLayout layout, ContainerId container, bool quota) : CgroupIsolation(layout, container, Controllers)
    {
        private readonly ContainerId _container = container;

        public override void Update(Resources resources, ResourceLimits limits)
        {
            // The quota goes when the last task with a limit has ended.
            var isLeftOver = !quota && limits.Cpus is null
                && CgroupStore.Read(Cgroup, Layout.Version == CgroupVersion.V1 ? "cpu.cfs_quota_us" : "cpu.max") is [>= '1' and <= '9', ..];
            Begin(resources, isLeftOver ? limits with { Cpus = double.PositiveInfinity } : limits);
        }

        public override ResourceStatistics Usage(ResourceStatistics known)
        {
            var cpu = CgroupCpu.Usage(
                Layout.Version, CgroupStore.Read(Cgroup, "cpu.stat"), CgroupStore.Read(Layout.Of("cpuacct", _container), "cpuacct.stat"));
            return known with
            {
                CpusUserTimeSecs = cpu.CpusUserTimeSecs,
                CpusSystemTimeSecs = cpu.CpusSystemTimeSecs,
                CpusNrPeriods = cpu.CpusNrPeriods,
                CpusNrThrottled = cpu.CpusNrThrottled,
                CpusThrottledTimeSecs = cpu.CpusThrottledTimeSecs,
            };
        }

        protected override void Begin(Resources resources, ResourceLimits limits)
        {
            var writes = CgroupCpu.Limits(Layout.Version, resources.Milli("cpus"), quota && limits.Cpus is null);
            if (limits.Cpus is { } most) writes = writes.AddRange(CgroupCpu.Quota(Layout.Version, most));
            foreach (var write in writes) CgroupStore.Write(Cgroup, write);
            Parent?.Refresh(Cgroup);
        }
    }
}
