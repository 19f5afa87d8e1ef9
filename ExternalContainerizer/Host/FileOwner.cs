using System.Runtime.InteropServices;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>A user of this machine, as the owner of a file is known: by numbers.</summary>
internal sealed unsafe partial record FileOwner(uint Uid, uint Gid)
{
    private const int StructBytes = 256, Here = -100, Basics = 0x7ff, UidAt = 20, GidAt = 24;

    public bool IsRoot => Uid == 0;

    /// <exception cref="ContainerizerException">There is no such file.</exception>
    public static FileOwner Of(string path)
    {
        var status = stackalloc byte[StructBytes];
        return statx(Here, path, 0, Basics, status) == 0
            ? new FileOwner(*(uint*)(status + UidAt), *(uint*)(status + GidAt))
            : throw Bad(path);
    }

    private static ContainerizerException Bad(string path) => new($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, byte* status);
}
