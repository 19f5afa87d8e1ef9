using System.Runtime.InteropServices;
using System.Text;

namespace MesosOrleans.FileTrees;

/// <summary>Reads and removes the extended attributes of a file (xattr(7)). A link is a link.</summary>
internal static partial class ExtendedAttributes
{
    /// <summary>Linux allows no longer value, and no longer list of names.</summary>
    private const int MaxBytes = 64 << 10;

    /// <summary>Leaves out those that the caller may not read. A file system without attributes has none.</summary>
    public static List<(RawName Name, byte[] Value)> Of(RawName path)
    {
        var file = path.ToCString();
        if (llistxattr(file, [], 0) <= 0) return [];

        var buffer = new byte[MaxBytes];
        var length = (int)Math.Max(0, llistxattr(file, buffer, MaxBytes));
        List<(RawName, byte[])> found = [];
        foreach (var text in Encoding.Latin1.GetString(buffer, 0, length).Split('\0', StringSplitOptions.RemoveEmptyEntries))
        {
            var name = new RawName(text);
            var size = (int)lgetxattr(file, name.ToCString(), buffer, MaxBytes);
            if (size >= 0) found.Add((name, buffer[..size]));
        }

        return found;
    }

    /// <summary>Does nothing if the file lacks it, or the caller may not.</summary>
    public static void Remove(RawName path, RawName name) => _ = lremovexattr(path.ToCString(), name.ToCString());

    [LibraryImport("libc")]
    private static partial int lremovexattr(ReadOnlySpan<byte> path, ReadOnlySpan<byte> name);

    [LibraryImport("libc")]
    private static partial nint llistxattr(ReadOnlySpan<byte> path, Span<byte> names, nint size);

    [LibraryImport("libc")]
    private static partial nint lgetxattr(ReadOnlySpan<byte> path, ReadOnlySpan<byte> name, Span<byte> value, nint size);
}
