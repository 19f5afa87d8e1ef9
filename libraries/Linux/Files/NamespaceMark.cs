using System.Runtime.InteropServices;

namespace MesosOrleans.FileTrees;

/// <summary>Says that a container in a user namespace has had a directory. Backups and moves keep the mark.</summary>
internal static partial class NamespaceMark
{
    private const string Attribute = "user.mesos.namespaced";

    public static bool IsOn(string directory) => getxattr(directory, Attribute, [], 0) >= 0;

    public static void Put(string directory) => _ = setxattr(directory, Attribute, "1"u8, 1, 0);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint getxattr(string path, string name, Span<byte> value, nint size);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setxattr(string path, string name, ReadOnlySpan<byte> value, nint size, int flags);
}
