using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Calls;

/// <summary>A runtime's error names the path at which a source was staged, and has its cause at the end of a long line.</summary>
internal static class MountErrors
{
    /// <summary>Returns the error in the user's paths, or null if it is none of the usual ones.</summary>
    /// <param name="error">The backend's message.</param>
    /// <param name="asked">The plan with the user's paths.</param>
    /// <param name="opened">The same plan as the backend got it.</param>
    public static string? Explain(string error, ContainerPlan asked, ContainerPlan opened)
    {
        if (error.Contains("read-only file system", StringComparison.OrdinalIgnoreCase)) return OfReadOnly(opened);

        return error.Contains("not a directory", StringComparison.OrdinalIgnoreCase) ? OfMismatch(error, asked, opened) : null;
    }

    private static string? OfReadOnly(ContainerPlan plan)
    {
        var readOnly = plan.Volumes.Where(volume => volume.IsReadOnly).Select(volume => volume.Target).ToList();
        var inner = plan.Volumes.Select(volume => volume.Target).Concat(plan.Tmpfs.Keys)
            .Where(target => readOnly.Any(outer => MountPaths.IsBelow(target, outer))).ToList();
        if (inner.Count == 0) return null;

        return $"Read-only file system: a read-only volume lacks the mount point {string.Join(" or ", inner)}; create it in the source";
    }

    private static string? OfMismatch(string error, ContainerPlan asked, ContainerPlan opened)
    {
        var words = error.Split(['"', '\\', '`', ' ', ':']);
        var index = opened.Volumes.ToList().FindIndex(volume => volume.IsStaged && words.Contains(volume.Source));
        if (index < 0) return null;

        var volume = asked.Volumes[index];
        return $"volume {volume.Source} cannot be mounted at {volume.Target}: one is a file, and the other a directory";
    }
}
