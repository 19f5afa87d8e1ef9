using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>Lets the user of an image, whom this machine need not know, into a sandbox that is its owner's alone.</summary>
internal static partial class SandboxAccess
{
    private const uint Version = 2, Nobody = uint.MaxValue;
    private const ushort Owner = 1, User = 2, Group = 4, Mask = 16, Others = 32, All = 7;

    /// <summary>Nothing is changed for root and for the owner. The owner stays: the agent judges by it who may read the sandbox.</summary>
    /// <exception cref="ContainerizerException">The file system has no access control lists.</exception>
    public static void Admit(string directory, uint uid)
    {
        if (uid == 0 || FileOwner.Of(directory).Uid == uid) return;
        (ushort Tag, ushort Rights, uint Id)[] entries = [(Owner, All, Nobody), (User, All, uid), (Group, 0, Nobody), (Mask, All, Nobody), (Others, 0, Nobody)];
        var list = new byte[4 + (8 * entries.Length)];
        BinaryPrimitives.WriteUInt32LittleEndian(list, Version);
        for (var i = 0; i < entries.Length; i++)
        {
            var entry = list.AsSpan(4 + (8 * i));
            BinaryPrimitives.WriteUInt16LittleEndian(entry, entries[i].Tag);
            BinaryPrimitives.WriteUInt16LittleEndian(entry[2..], entries[i].Rights);
            BinaryPrimitives.WriteUInt32LittleEndian(entry[4..], entries[i].Id);
        }

        if (setxattr(directory, "system.posix_acl_access", list, (nuint)list.Length, 0) != 0)
            throw new ContainerizerException($"{directory}: cannot grant access to the image's user (uid {uid}): "
                + $"{Marshal.GetLastPInvokeErrorMessage()}; put --work_dir on a file system with access control lists");
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setxattr(string path, string name, byte[] value, nuint size, int flags);
}
