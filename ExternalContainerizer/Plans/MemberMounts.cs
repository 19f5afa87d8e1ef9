using MesosOrleans.ExternalContainerizer.Oci;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>A runtime works in <c>/dev</c> and <c>/proc</c> as root and trusts their content, so no member may supply it.</summary>
internal static class MemberMounts
{
    private static readonly string[] OfKernel = ["/dev", "/proc", "/sys"];
    private static readonly string[] OfRuntime = ["/", "/dev/null", "/dev/pts", .. OfKernel];

    /// <summary>Returns why a user other than root may not have these mounts, or null.</summary>
    /// <param name="plan">The container.</param>
    /// <param name="ofImage">The paths at which the engine mounts new volumes because the image says so.</param>
    /// <param name="linkInImage">The target of the image's link at a full path, or null if there is no link.</param>
    public static string? Validate(ContainerPlan plan, IEnumerable<string> ofImage, Func<string, string?> linkInImage)
    {
        if (!plan.GainsNoPrivileges && plan.Ids is null) return null;
        if (Array.Find(OfKernel, path => linkInImage(path) is not null) is { } link)
            return $"{link} is a link in the image, so only root may run it: make it a directory";

        List<string> volumes = [];
        var targets = plan.Volumes.Select(volume => volume.Target).Concat(plan.Docker.Volumes.Select(volume => volume.Target));
        foreach (var target in targets.Concat(ofImage).Select(path => MountPaths.Normalize(path, "/")).OrderBy(MountPaths.DepthOf))
        {
            volumes.Add(PlaceOf(target, volumes, linkInImage));
            if (IsReserved(volumes[^1])) return Refusal(target);
        }

        foreach (var target in plan.Tmpfs.Keys)
        {
            var place = PlaceOf(target, volumes, linkInImage);
            if (IsReserved(place)) return Refusal(target);

            // Some runtimes change its mode by path and as root, and the task's user could put a link there.
            if (plan.Ids is null && volumes.Exists(volume => MountPaths.IsBelow(place, volume)))
                return $"the tmpfs at {target} lies in a volume or the sandbox, which only root may ask for: choose another path";
        }

        return null;
    }

    /// <summary>Where a mount lands. The image's links count only where no earlier volume covers them.</summary>
    public static string PlaceOf(string target, IReadOnlyList<string> volumes, Func<string, string?> linkInImage)
    {
        return RootPath.Of("", target, path => IsCovered(path) ? null : linkInImage(path), followsLast: true) ?? "/";

        bool IsCovered(string path) => volumes.Any(volume => path == volume || MountPaths.IsBelow(path, volume));
    }

    private static bool IsReserved(string place) => OfRuntime.Contains(place) || MountPaths.IsBelow(place, "/proc");

    private static string Refusal(string target) =>
        $"the mount at {target} would cover a path of the container's runtime, which only root may ask for: choose another path";
}
