using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

internal static class DeviceFiles
{
    private const int PermissionMask = 0x1FF;

    /// <summary>
    /// Completes a node from the machine's file, whose numbers count because they can change at a reboot. Null if there is no such device.
    /// </summary>
    public static DeviceNode? Resolve(DeviceNode node)
    {
        if (FileStatusStore.Behind(node.HostPath) is not { Kind: FileKind.CharacterDevice or FileKind.BlockDevice } device) return null;

        return node with
        {
            IsBlock = device.Kind == FileKind.BlockDevice,
            Major = device.Major,
            Minor = device.Minor,
            FileMode = (node.FileMode ?? (ushort)device.Mode) & PermissionMask,
            Uid = node.Uid ?? device.UserId,
            Gid = node.Gid ?? device.GroupId,
        };
    }
}
