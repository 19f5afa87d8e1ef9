using System.Globalization;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// The cgroup that holds the containers of one team, beside the agent's root. It has the team's ceilings and closed ports, which the kernel
/// keeps while the agent is away. Not safe for several threads.
/// </summary>
internal sealed class TeamCgroup : IDisposable
{
    private const string Processes = "pids", Version2 = "unified", RuntimeHierarchy = "/sys/fs/cgroup";

    private readonly CgroupLayout _layout;
    private readonly Action<string> _warn;
    private readonly bool _filtersPorts;
    private Ranges? _closed;
    private double _megabytes;

    /// <param name="name">Stands behind the name of the agent's root.</param>
    /// <param name="ofAgent">Isolators with cgroups.</param>
    /// <param name="maxProcesses">Threads count too.</param>
    /// <param name="warn">Is told what this machine cannot enforce.</param>
    /// <exception cref="IsolatorException">The kernel refuses.</exception>
    public TeamCgroup(string name, IsolatorSet ofAgent, int maxProcesses, Action<string> warn)
    {
        (Name, MaxProcesses, _warn) = (name, maxProcesses, warn);
        _layout = ofAgent.Layout! with { Team = name };
        var isolators = ofAgent.OpenIn!(_layout);

        List<string> joined = [];
        if (Try("limited in processes", LimitProcesses)) joined.Add(Processes);
        _filtersPorts = Try("kept from others' ports", OpenVersion2);
        if (_filtersPorts) joined.Add(Version2);

        // A former agent may have crashed during a pause, which then lasts until this one has judged the disk.
        IsPaused = ControlText.Number(ControlFileStore.Read(FreezeFile)) == 1;

        // In version 2, a container's own cgroup lies in the team's.
        Isolators = new(_layout.Version == CgroupVersion.V2 ? isolators : isolators.Add(Membership(joined)));
    }

    public string Name { get; }

    public int MaxProcesses { get; }

    public bool IsPaused { get; private set; }

    /// <summary>For the team's containers without an image.</summary>
    public IsolatorSet Isolators { get; }

    /// <summary>The parent for an OCI runtime, which knows only the usual hierarchy.</summary>
    public string? RuntimeParent => _layout.Hierarchy == RuntimeHierarchy ? "/" + _layout.OwnRoot : null;

    /// <summary>The limit of the team's quota in megabytes, as the masters have last said.</summary>
    public double? Quota { get; set; }

    /// <summary>The bytes that the team may use here. The kernel weighs a process's score by this when it must kill one.</summary>
    public long MemoryCeiling => OomScores.CeilingOf(_layout);

    private string FreezeFile => Path.Combine(_layout.RootOf(Version2), "cgroup.freeze");

    public IEnumerable<int> ProcessesOf(ContainerId container) => PlacesOf(container).SelectMany(CgroupStore.ProcessesOf);

    /// <summary>The megabytes that the kernel cannot take back by dropping its cache.</summary>
    public double MeasureMemory() => MeasureMemoryIn(_layout.RootOf("memory"));

    public double MeasureMemory(ContainerId container) => PlacesOf(container).Sum(MeasureMemoryIn);

    /// <summary>Whether too few processes are left for a launch, whose own have ended by now.</summary>
    public bool IsFull() => ControlText.Number(CgroupStore.Read(_layout.RootOf(Processes), "pids.current")) + 8 > (ulong)MaxProcesses;

    public void LimitMemory(double megabytes)
    {
        if (megabytes == _megabytes) return;

        var file = Path.Combine(_layout.RootOf("memory"), new CgroupMemory(_layout.Version).HardLimitFile);
        var bytes = CgroupMemory.BurstLimit(megabytes).ToString(CultureInfo.InvariantCulture);

        // Version 1 refuses a limit below what is in use. The next report tries again.
        if (ControlFileStore.Write(file, bytes) is null) _megabytes = megabytes;
    }

    /// <summary>A paused process can still be killed. Without cgroups v2, nothing happens.</summary>
    public void SetPaused(bool isPaused) => IsPaused = ControlFileStore.Write(FreezeFile, isPaused ? "1" : "0") is null && isPaused;

    public void Close(Ranges ports)
    {
        if (!_filtersPorts || ports.Equals(_closed)) return;

        if (Try("kept from others' ports", () => PortFilter.Close(_layout.RootOf(Version2), ports))) _closed = ports;
    }

    /// <summary>Adds a runtime's container to the team's CPU weight and protected memory, or takes one away that has ended.</summary>
    public void Count(ContainerId container)
    {
        foreach (var isolator in Isolators.All) isolator.Count(new(CgroupLayout.RuntimePrefix + container.Value));
    }

    public void Dispose() => Isolators.Dispose();

    /// <summary>A container has one of these, unless it shares its parent's.</summary>
    private string[] PlacesOf(ContainerId container) =>
        [_layout.Of("memory", container), _layout.Of("memory", new(CgroupLayout.RuntimePrefix + container.Value))];

    private double MeasureMemoryIn(string cgroup)
    {
        var stat = CgroupStore.Read(cgroup, "memory.stat");
        string[] kinds = _layout.Version == CgroupVersion.V1 ? ["total_rss", "total_shmem"] : ["anon", "shmem"];
        return kinds.Sum(kind => (double)((ControlText.Of(stat, kind) ?? 0) >> 20));
    }

    private MembershipIsolator Membership(List<string> hierarchies) =>
        new([.. hierarchies.Select(one => new CgroupMembership(_layout.RootOf(one), _layout.HomeOf(one)))]);

    private void LimitProcesses()
    {
        CgroupSetupService.Open(_layout, [Processes]);
        CgroupStore.Write(_layout.RootOf(Processes), new("pids.max", MaxProcesses.ToString(CultureInfo.InvariantCulture)));
    }

    /// <summary>BPF programs need version 2, which systemd also mounts beside version 1.</summary>
    private void OpenVersion2()
    {
        var hierarchy = _layout.HierarchyOf(Version2);
        if (!File.Exists(Path.Combine(hierarchy, "cgroup.controllers"))) throw new IsolatorException($"{hierarchy} has no cgroups v2");

        CgroupStore.Create(_layout.RootOf(Version2));
        CgroupStore.Create(_layout.HomeOf(Version2));
    }

    private bool Try(string wall, Action build)
    {
        try
        {
            build();
            return true;
        }
        catch (IsolatorException e)
        {
            _warn($"{wall}: {e.Message}");
            return false;
        }
    }
}
