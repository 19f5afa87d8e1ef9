using System.Runtime.InteropServices;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

internal static unsafe partial class DeviceFiles
{
    private const int CurrentDirectory = -100, BasicStats = 0x7FF;
    private const int TypeMask = 0xF000, Character = 0x2000, Block = 0x6000, PermissionMask = 0x1FF;

    // Offsets in struct statx, which is the same on all architectures.
    private const int Size = 256, UidAt = 20, GidAt = 24, ModeAt = 28, MajorAt = 128, MinorAt = 132;

    /// <summary>
    /// Completes a node from the machine's file, whose numbers count because they can change at a reboot. Null if there is no such device.
    /// </summary>
    public static DeviceNode? Resolve(DeviceNode node)
    {
        var status = stackalloc byte[Size];
        if (statx(CurrentDirectory, node.HostPath, 0, BasicStats, status) != 0) return null;
        var mode = *(ushort*)(status + ModeAt);
        return (mode & TypeMask) is not (Character or Block) ? null : node with
        {
            IsBlock = (mode & TypeMask) == Block,
            Major = *(uint*)(status + MajorAt),
            Minor = *(uint*)(status + MinorAt),
            FileMode = (node.FileMode ?? mode) & PermissionMask,
            Uid = node.Uid ?? *(uint*)(status + UidAt),
            Gid = node.Gid ?? *(uint*)(status + GidAt),
        };
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, byte* status);
}
