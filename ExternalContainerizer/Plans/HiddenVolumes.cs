using MesosOrleans.ExternalContainerizer.Oci;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>
/// Both backends order mounts by the depth of their paths as written. Through a link in the image, such as <c>/var/run</c>, a later mount
/// can then cover an earlier one, which would never get its writes.
/// </summary>
internal static class HiddenVolumes
{
    public static bool Concerns(ContainerPlan plan) => TargetsOf(plan).Count > 1;

    /// <summary>Returns why a mount could be hidden, or null.</summary>
    /// <param name="plan">The container.</param>
    /// <param name="linkInImage">The target of the image's link at a full path, or null if there is no link.</param>
    public static string? Validate(ContainerPlan plan, Func<string, string?> linkInImage)
    {
        if (!Concerns(plan)) return null;

        List<Mount> mounts = [];
        foreach (var target in TargetsOf(plan))
        {
            var place = RootPath.Of("", target, path => IsCovered(path) ? null : linkInImage(path), followsLast: true) ?? "/";
            mounts.Add(new(target, place));
        }

        var pairs = mounts.SelectMany(outer => mounts.Select(inner => (Outer: outer, Inner: inner)));
        return pairs.Where(pair => Hides(pair.Outer, pair.Inner)).Select(pair => Refusal(plan, pair.Outer, pair.Inner)).FirstOrDefault();

        bool IsCovered(string path) => mounts.Any(mount => IsAtOrBelow(path, mount.Place));
    }

    private static List<string> TargetsOf(ContainerPlan plan) =>
    [
        .. plan.Volumes.Where(volume => !volume.IsOfAgent).Select(volume => volume.Target).Concat(plan.Tmpfs.Keys)
            .Select(target => MountPaths.Normalize(target, "/")).Where(target => !IsAtOrBelow(target, ContainerPlan.Sandbox))
            .OrderBy(MountPaths.DepthOf),
    ];

    private static bool Hides(Mount outer, Mount inner) => outer.Target != inner.Target && IsAtOrBelow(inner.Place, outer.Place)
        && (inner.Place == outer.Place || MountPaths.DepthOf(outer.Target) >= MountPaths.DepthOf(inner.Target));

    /// <summary>Root has read the links, and a root filesystem that a user names may contain some that the user may not read.</summary>
    private static string Refusal(ContainerPlan plan, Mount outer, Mount inner) =>
        $"the volume at {outer.Target} would hide the one at {inner.Target}, because of a link in the image: "
        + (plan.Image.IsRootFilesystem ? "" : $"they are really at {outer.Place} and {inner.Place}, so ")
        + "write the paths without the link";

    private static bool IsAtOrBelow(string path, string directory) => path == directory || MountPaths.IsBelow(path, directory);

    /// <param name="Target">The path as it was written.</param>
    /// <param name="Place">Where it leads.</param>
    private sealed record Mount(string Target, string Place);
}
