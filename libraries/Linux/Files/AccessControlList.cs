using System.Buffers.Binary;
using System.Runtime.InteropServices;
using static MesosOrleans.FileTrees.AttributeCalls;

namespace MesosOrleans.FileTrees;

/// <summary>Writes POSIX access control lists.</summary>
internal static class AccessControlList
{
    public const ushort Search = 1, Read = 5, All = 7;

    private const uint Version = 2, Nobody = uint.MaxValue;
    private const ushort Owner = 1, User = 2, Group = 4, Mask = 16, Others = 32;
    private const int HeaderBytes = 4, EntryBytes = 8;

    /// <summary>Leaves a directory to its owner and one further user, and lets some others read it.</summary>
    /// <exception cref="IOException">The file system has no such lists.</exception>
    public static void Admit(string directory, uint uid, ushort rights, params uint[] readers) =>
        Write(directory, readers.Append(uid), id => id == uid ? rights : Read, mask: rights);

    /// <summary>Lets these users read a directory. They then have the group's bits of any mode that its owner sets.</summary>
    /// <exception cref="IOException">The file system has no such lists.</exception>
    public static void AdmitAsGroup(string directory, uint[] users) => Write(directory, users, _ => All, mask: Read);

    /// <summary>Removes a directory's list, if it has one. The group must not inherit the bits that were the list's mask.</summary>
    public static void Withdraw(string directory)
    {
        const UnixFileMode OfGroup = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;
        if (!IsOn(directory)) return;

        File.SetUnixFileMode(directory, File.GetUnixFileMode(directory) & ~OfGroup);
        _ = removexattr(directory, "system.posix_acl_access");
    }

    private static void Write(string directory, IEnumerable<uint> ids, Func<uint, ushort> rightsOf, ushort mask)
    {
        // The kernel wants the users in the order of their numbers.
        var users = ids.Distinct().Order().Select(id => (User, rightsOf(id), id));
        (ushort Tag, ushort Rights, uint Id)[] entries =
            [(Owner, All, Nobody), .. users, (Group, 0, Nobody), (Mask, mask, Nobody), (Others, 0, Nobody)];
        var list = new byte[HeaderBytes + (EntryBytes * entries.Length)];
        BinaryPrimitives.WriteUInt32LittleEndian(list, Version);
        for (var i = 0; i < entries.Length; i++)
        {
            var entry = list.AsSpan(HeaderBytes + (EntryBytes * i));
            BinaryPrimitives.WriteUInt16LittleEndian(entry, entries[i].Tag);
            BinaryPrimitives.WriteUInt16LittleEndian(entry[2..], entries[i].Rights);
            BinaryPrimitives.WriteUInt32LittleEndian(entry[4..], entries[i].Id);
        }

        if (setxattr(directory, "system.posix_acl_access", list, list.Length, 0) != 0)
            throw new IOException(Marshal.GetLastPInvokeErrorMessage());
    }

    public static bool IsOn(string directory) => getxattr(directory, "system.posix_acl_access", [], 0) > 0;

    /// <summary>Removes a directory's own list and the one that its new files inherit. It need not have either.</summary>
    public static void Clear(string directory)
    {
        _ = removexattr(directory, "system.posix_acl_access");
        _ = removexattr(directory, "system.posix_acl_default");
    }
}
