using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>The work directory's disk, in bytes.</summary>
/// <param name="Total">Its size.</param>
/// <param name="Free">By its bytes or its inodes, whichever are scarcer.</param>
/// <param name="Headroom">What should stay free.</param>
/// <param name="BytesPerFile">What each file counts at least. It is 0 unless the inodes are running out.</param>
internal sealed record DiskState(long Total, long Free, long Headroom, long BytesPerFile)
{
    /// <summary>Only then is it worth looking into volumes, and into the open files of a task without a limit.</summary>
    public bool IsGettingFull => Free < 2 * Headroom;
}

/// <summary>Measures what a team's container has written to the agent's disk.</summary>
internal sealed class TeamDiskMeter(TeamDiskSettings settings)
{
    public static long Measure(string directory, long bytesPerFile, Predicate<string>? isLeftOut = null) =>
        (long)Containerizers.Isolators.DiskUsageStore.Of(directory, (ulong)bytesPerFile, isLeftOut);

    public static long BytesOf(Resources resources) => (long)(ResourceLimits.Request(resources, "disk") * (1 << 20));

    public static bool IsLog(string name) =>
        name.Split('.', 2) is ["stdout" or "stderr", .. var number] && number.All(text => text.All(char.IsAsciiDigit));

    public DiskState Describe(decimal used)
    {
        var disk = new DriveInfo(settings.WorkDirectory);
        var total = disk.TotalSize;

        // ext4 keeps a twentieth of the disk for root, and a team's writes fail before they reach that.
        var free = Math.Min((long)((1 - used) * total), disk.AvailableFreeSpace);
        var lacksInodes = DiskSpace.InodesUsed(settings.WorkDirectory) > 1 - settings.Headroom;
        var inodes = lacksInodes ? (long)(FileSystemStatus.Of(settings.WorkDirectory)?.Inodes ?? 0) : 0;
        return new(total, free, (long)(settings.Headroom * total), inodes == 0 ? 0 : total / inodes);
    }

    /// <summary>Its sandbox, and what it has written over an OCI image.</summary>
    public long OwnBytesOf(TeamContainer container, long bytesPerFile)
    {
        var bundle = Path.Combine(settings.WorkDirectory, "containerizer", "bundles", container.Id.Value);
        return SandboxBytesOf(container.Sandbox, bytesPerFile) + Measure(bundle, bytesPerFile);
    }

    /// <summary>Logs within the agent's rotation do not count. They grow meanwhile, so each file is measured only once.</summary>
    public long SandboxBytesOf(string sandbox, long bytesPerFile)
    {
        var beyondRotation = Math.Max(0, LogBytesIn(sandbox, bytesPerFile) - settings.LogBytes);
        return Measure(sandbox, bytesPerFile, isLeftOut: IsLog) + beyondRotation;
    }

    /// <summary>What these processes hold open on the agent's disk, although it has no name any more.</summary>
    public long DeletedBytesOf(IEnumerable<int> processes)
    {
        // An overlay has a device of its own, and the size of the disk below it.
        var blocks = FileSystemStatus.Of(settings.WorkDirectory)?.Blocks;
        var deleted = processes.SelectMany(DeletedFilesOf).Where(path => FileSystemStatus.Of(path)?.Blocks == blocks);
        var files = deleted.Select(path => FileStatusStore.Behind(path)).DistinctBy(status => status?.Location);
        return files.Sum(status => (long)(status?.AllocatedBytes ?? 0));
    }

    private static List<string> DeletedFilesOf(int process)
    {
        try
        {
            return [.. Directory.EnumerateFileSystemEntries($"/proc/{process}/fd").Where(IsDeleted)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended.
            return [];
        }

        static bool IsDeleted(string path) => new FileInfo(path).LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) == true;
    }

    private static long LogBytesIn(string sandbox, long bytesPerFile)
    {
        try
        {
            var logs = Directory.EnumerateFiles(sandbox, "std*").Where(path => IsLog(Path.GetFileName(path)));

            // A rotation can show one file under two names.
            var files = logs.Select(path => FileStatusStore.Of(path)).OfType<FileStatus>().DistinctBy(status => status.Location);
            return files.Sum(status => Math.Max(bytesPerFile, (long)status.AllocatedBytes));
        }
        catch (IOException)
        {
            // The sandbox is not there yet.
            return 0;
        }
    }
}
