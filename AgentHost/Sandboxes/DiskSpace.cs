using System.Runtime.InteropServices;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>Recognizes a full disk, before a write or from its error.</summary>
internal static partial class DiskSpace
{
    // Enough for the sandbox and the checkpoints of a task.
    private const ulong MinFreeBytes = 1 << 20, MinFreeInodes = 32;

    // ENOSPC and EDQUOT.
    private const int NoSpace = 28, QuotaExceeded = 122;

    // Indexes into struct statvfs, the same on x64 and arm64.
    private const int BlockSize = 1, Blocks = 2, AvailableBlocks = 4, Inodes = 5, AvailableInodes = 7, MountFlags = 9, Words = 16;

    /// <summary>True if the path's file system has no room for another task. One that reports no size is never full.</summary>
    public static bool IsFull(string path)
    {
        Span<ulong> disk = stackalloc ulong[Words];
        return StatVfs(path, disk) == 0
            && ((disk[Blocks] > 0 && disk[AvailableBlocks] * disk[BlockSize] < MinFreeBytes)
                || (disk[Inodes] > 0 && disk[AvailableInodes] < MinFreeInodes));
    }

    /// <summary>The used part, 0 to 1, of the inodes. It is 0 for a file system that has no fixed number of them.</summary>
    public static decimal InodesUsed(string path)
    {
        Span<ulong> disk = stackalloc ulong[Words];
        if (StatVfs(path, disk) != 0 || disk[Inodes] == 0) return 0;

        return 1 - ((decimal)Math.Min(disk[AvailableInodes], disk[Inodes]) / disk[Inodes]);
    }

    public static bool IsReadOnly(string path)
    {
        const ulong ReadOnly = 1;
        Span<ulong> disk = stackalloc ulong[Words];
        return StatVfs(path, disk) == 0 && (disk[MountFlags] & ReadOnly) != 0;
    }

    public static bool IsFullError(IOException error) => error.HResult is NoSpace or QuotaExceeded;

    /// <summary>Returns false if the write failed for lack of space. Other errors are thrown.</summary>
    public static bool TryWrite(Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (IOException e) when (IsFullError(e))
        {
            return false;
        }
    }

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatVfs(string path, Span<ulong> result);
}
