using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>Recognizes a full disk, before a write or from its error.</summary>
internal static class DiskSpace
{
    // Enough for the sandbox and the checkpoints of a task.
    private const ulong MinFreeBytes = 1 << 20, MinFreeInodes = 32;

    // ENOSPC and EDQUOT.
    private const int NoSpace = 28, QuotaExceeded = 122;

    /// <summary>True if it has no room for another task, apart from what its <see cref="SpareRoom"/> has freed.</summary>
    public static bool IsFull(string workDirectory) =>
        LacksRoom(workDirectory, pieces: SpareRoom.Pieces) && LacksRoom(workDirectory, SpareRoom.CountReleased(workDirectory));

    /// <summary>True if a task does not fit beside this many spare pieces. A disk that reports no size has room.</summary>
    public static bool LacksRoom(string path, int pieces = 0)
    {
        if (FileSystemStatus.Of(path) is not { } disk) return false;

        var bytes = MinFreeBytes + (ulong)(pieces * SpareRoom.PieceBytes);
        var inodes = MinFreeInodes + (ulong)(pieces * SpareRoom.PieceInodes);
        return (disk.Blocks > 0 && disk.AvailableBytes < bytes) || (disk.Inodes > 0 && disk.AvailableInodes < inodes);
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
