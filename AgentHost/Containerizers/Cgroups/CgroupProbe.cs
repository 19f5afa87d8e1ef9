using MesosOrleans.AgentHost.Containerizers.Isolators;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>Finds out whether an agent could use some controllers. It mounts none, because no flag has named them.</summary>
internal static class CgroupProbe
{
    /// <summary>Returns why the agent cannot use them, or null if it can.</summary>
    public static string? FindObstacle(string hierarchy, string root, IReadOnlyList<string> controllers)
    {
        if (!Environment.IsPrivilegedProcess) return "the agent does not run as root";
        var mounts = CgroupMounts.Parse(File.ReadAllText("/proc/self/mountinfo"));
        var layout = new CgroupLayout(mounts.VersionAt(hierarchy), hierarchy, root);
        if (layout.Version == CgroupVersion.V2 && HasOwnProcesses(hierarchy))
        {
            return $"the cgroup {hierarchy} has processes of its own, as in a container; move them to a cgroup below it";
        }

        foreach (var controller in controllers)
        {
            if (layout.Version == CgroupVersion.V1 && !IsMounted(mounts, layout.HierarchyOf(controller), controller))
                return $"the controller '{controller}' is not mounted at {layout.HierarchyOf(controller)}";
        }

        try
        {
            CgroupSetupService.Open(hierarchy, root, controllers);
            foreach (var controller in controllers) MakeAndRemove(Path.Combine(layout.RootOf(controller), "probe"));
            return null;
        }
        catch (IsolatorException e)
        {
            return e.Message;
        }
    }

    /// <summary>
    /// Only the kernel's true root, which has no type, may have both processes and controllers for its children. Elsewhere the kernel
    /// refuses the memory controller, but accepts the CPU controller and then admits no process to any child.
    /// </summary>
    private static bool HasOwnProcesses(string hierarchy) =>
        CgroupStore.Read(hierarchy, "cgroup.type") is not null && CgroupStore.Read(hierarchy, "cgroup.procs") is { Length: > 0 };

    private static bool IsMounted(CgroupMounts mounts, string point, string controller) =>
        Directory.Exists(point) && mounts.Has(new DirectoryInfo(point).ResolveLinkTarget(true)?.FullName ?? point, controller);

    /// <summary>A root from an earlier start exists also in a hierarchy that has become read-only.</summary>
    private static void MakeAndRemove(string cgroup)
    {
        CgroupStore.Create(cgroup);
        CgroupStore.RemoveIfEmpty(cgroup);
    }
}
