using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>Recognizes a full disk, before a write or from its error.</summary>
internal static class DiskSpace
{
    // Enough for the sandbox and the checkpoints of a task.
    private const ulong MinFreeBytes = 1 << 20, MinFreeInodes = 32;

    // ENOSPC and EDQUOT.
    private const int NoSpace = 28, QuotaExceeded = 122;

    /// <summary>True if the path's file system has no room for another task. One that reports no size is never full.</summary>
    public static bool IsFull(string path)
    {
        if (FileSystemStatus.Of(path) is not { } disk) return false;

        return (disk.Blocks > 0 && disk.AvailableBytes < MinFreeBytes) || (disk.Inodes > 0 && disk.AvailableInodes < MinFreeInodes);
    }

    /// <summary>The used part, 0 to 1, of the inodes. It is 0 for a file system that has no fixed number of them.</summary>
    public static decimal InodesUsed(string path)
    {
        if (FileSystemStatus.Of(path) is not { Inodes: > 0 } disk) return 0;

        return 1 - ((decimal)Math.Min(disk.AvailableInodes, disk.Inodes) / disk.Inodes);
    }

    public static bool IsReadOnly(string path) => FileSystemStatus.Of(path) is { IsReadOnly: true };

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
}
