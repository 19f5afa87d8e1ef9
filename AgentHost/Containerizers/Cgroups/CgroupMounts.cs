using System.Collections.Immutable;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>The cgroup hierarchies of <c>/proc/self/mountinfo</c>.</summary>
internal sealed class CgroupMounts
{
    private readonly Dictionary<string, (CgroupVersion Version, ImmutableArray<string> Controllers)> _byPoint = new(StringComparer.Ordinal);

    /// <summary>Lines like <c>36 35 98:0 /root /point rw,relatime shared:1 - cgroup cgroup rw,cpu</c>; others are passed over.</summary>
    public static CgroupMounts Parse(string text)
    {
        var mounts = new CgroupMounts();
        foreach (var (point, type, options) in MountTable.Parse(text))
        {
            if (type == "cgroup") mounts._byPoint[point] = (CgroupVersion.V1, [.. options.Split(',')]);
            else if (type == "cgroup2") mounts._byPoint[point] = (CgroupVersion.V2, []);
            else mounts._byPoint.Remove(point);
        }

        return mounts;
    }

    /// <summary>The version of what lies at a path: of version 2 only if the one hierarchy is mounted right there.</summary>
    public CgroupVersion VersionAt(string hierarchy) =>
        _byPoint.TryGetValue(hierarchy, out var mount) && mount.Version == CgroupVersion.V2 ? CgroupVersion.V2 : CgroupVersion.V1;

    /// <summary>Whether a hierarchy of version 1 with this controller is mounted there.</summary>
    public bool Has(string point, string controller) =>
        _byPoint.TryGetValue(point, out var mount) && mount.Version == CgroupVersion.V1 && mount.Controllers.Contains(controller);
}
