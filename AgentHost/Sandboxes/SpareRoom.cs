using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>
/// Blocks and inodes that an agent with volumes sets aside, so that it can still save them when its disk is full. They come in pieces,
/// because whatever has filled the disk may take the piece of one step before the next step starts.
/// </summary>
internal static class SpareRoom
{
    public const int Pieces = 8, PieceBytes = 2 << 20, PieceInodes = 40;

    /// <summary>The room is taken only from a disk that has this many times as much.</summary>
    private const int Margin = 2;

    /// <summary>Whether it is the helper of a volume operation, and fills no volume of its own.</summary>
    public static bool IsMeantFor(TaskInfo task) => task.Setup?.Helper is not null && task.Resources.Volumes.IsEmpty;

    /// <summary>Whether it is such a helper, or a task whose volumes one may save.</summary>
    public static bool Concerns(TaskInfo task) => task.Setup?.Helper is not null ? IsMeantFor(task) : VolumesOf(task).Any();

    /// <summary>The IDs of those that it holds or borrows. A pod's volumes are its executor's.</summary>
    public static IEnumerable<string> VolumesOf(TaskInfo task)
    {
        var held = task.Resources.Volumes.List.Concat(task.Executor?.Resources.Volumes.List ?? []);
        return held.Select(volume => volume.Disk!.Persistence!.Id).Concat((task.Setup?.Mounts ?? []).Select(mount => mount.VolumeId));
    }

    /// <summary>Sets aside the pieces that are missing, if the disk has room to spare.</summary>
    public static void Keep(string workDirectory)
    {
        var missing = MissingOf(workDirectory).ToList();
        if (missing is [] || FileSystemStatus.Of(workDirectory) is not { } disk) return;

        var hasInodes = disk.Inodes == 0 || disk.AvailableInodes >= Margin * Pieces * PieceInodes;
        if (hasInodes && disk.AvailableBytes >= Margin * Pieces * PieceBytes) DiskSpace.TryWrite(() => missing.ForEach(Create));
    }

    /// <summary>Frees a piece, if more than <paramref name="kept"/> are left.</summary>
    public static void Release(string workDirectory, int kept)
    {
        if (PiecesOf(workDirectory).Where(Directory.Exists).Skip(kept).FirstOrDefault() is { } piece) TreeEraser.Delete(piece);
    }

    /// <summary>The number of pieces that were set aside once, and are now in use.</summary>
    public static int CountReleased(string workDirectory) =>
        Directory.Exists(FolderOf(workDirectory)) ? MissingOf(workDirectory).Count() : 0;

    private static string FolderOf(string workDirectory) => Path.Combine(workDirectory, "meta", "spare");

    private static IEnumerable<string> PiecesOf(string workDirectory) =>
        Enumerable.Range(0, Pieces).Select(number => $"{FolderOf(workDirectory)}/{number}");

    private static IEnumerable<string> MissingOf(string workDirectory) => PiecesOf(workDirectory).Where(piece => !Directory.Exists(piece));

    private static void Create(string piece)
    {
        Directory.CreateDirectory(piece);
        for (var number = 0; number < PieceInodes; number++)
        {
            var bytes = number == 0 ? PieceBytes : 0;
            File.OpenHandle($"{piece}/{number}", FileMode.Create, FileAccess.Write, preallocationSize: bytes).Dispose();
        }
    }
}
