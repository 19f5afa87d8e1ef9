namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>Looks at how full a disk is.</summary>
internal static class DiskUsageStore
{
    /// <summary>The used part, 0 to 1, of the path's file system: of its bytes or its inodes, whichever is greater.</summary>
    /// <exception cref="IOException">It cannot be told.</exception>
    public static decimal Used(string path)
    {
        var disk = new DriveInfo(path);
        if (DiskSpace.IsFull(path)) return 1;

        var bytes = disk.TotalSize == 0 ? 0 : 1 - ((decimal)disk.TotalFreeSpace / disk.TotalSize);
        return Math.Max(bytes, DiskSpace.InodesUsed(path));
    }
}
