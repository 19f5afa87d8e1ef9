using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>
/// Judges a mount over the image's <c>/etc/group</c> by its source. To show a container's files with its volumes, the engine would mount
/// them on the machine, along paths that the task's user can change.
/// </summary>
internal static class MountedGroups
{
    public static bool AreTrustworthy(ContainerPlan plan, Func<string, string?> linkInImage)
    {
        var others = plan.Tmpfs.Keys.Concat(plan.Docker.Volumes.Select(volume => volume.Target));
        if (others.Any(target => MemberMounts.PlaceOf(target, [], linkInImage) is "/etc" or "/etc/group")) return false;

        return plan.Volumes.All(volume => MemberMounts.PlaceOf(volume.Target, [], linkInImage) switch
        {
            "/etc" => volume.Source is { } etc && IsRootsAlone(etc) && IsSafeFile(etc + "/group"),
            "/etc/group" => volume.Source is { } file && IsSafeFile(file),
            _ => true,
        });
    }

    private static bool IsSafeFile(string path) =>
        new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 }
        && IsRootsAlone(path)
        && !ImageGroups.HasNumberAsName(File.OpenRead(path));

    private static bool IsRootsAlone(string path) =>
        FileOwner.Of(path).Uid == 0 && (File.GetUnixFileMode(path) & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)) == 0;
}
