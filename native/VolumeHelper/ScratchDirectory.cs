using System.Globalization;
using MesosOrleans.FileTrees;

namespace MesosOrleans.VolumeHelpers;

/// <summary>The temporary files of an operation on one machine. The first step makes the directory, and the last one removes it.</summary>
/// <param name="inherited">The directory of the former step, which a sandbox's collection may have removed.</param>
internal sealed class ScratchDirectory(string? inherited)
{
    private const ulong MinFreeBytes = 256 << 20;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const string Memory = "/dev/shm/", Prefix = "mesos-volume-", BeganFile = "began";

    /// <summary>The kernel stamps files by a clock that lags by up to one tick.</summary>
    private static readonly TimeSpan ClockTick = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromDays(1);

    private string? _path = IsOwn(inherited) ? inherited : null;

    public string Path => _path ??= Create();

    /// <summary>The sandbox's disk is full, which is when a backup is needed most. The files then count as the task's memory.</summary>
    public bool IsInMemory => Path.StartsWith(Memory, StringComparison.Ordinal);

    /// <summary>When the operation began to read the running copy, in nanoseconds since 1970. Null if that is not known.</summary>
    public long? Began =>
        File.Exists(PathOf(BeganFile)) ? long.Parse(File.ReadAllText(PathOf(BeganFile)), CultureInfo.InvariantCulture) : null;

    public string PathOf(string name) => $"{Path}/{name}";

    public void NoteBeginning()
    {
        var sinceEpoch = TimeProvider.System.GetUtcNow() - ClockTick - DateTimeOffset.UnixEpoch;
        File.WriteAllText(PathOf(BeganFile), $"{sinceEpoch.Ticks * TimeSpan.NanosecondsPerTick}");
    }

    public void Remove()
    {
        if (Directory.Exists(_path)) TreeEraser.Delete(_path);
    }

    private static bool IsOwn(string? path) =>
        path is not null && FileStatusStore.Of(path) is { Kind: FileKind.Directory } status && status.UserId == Launcher.Native.geteuid();

    private static string Create()
    {
        var hasRoom = FileSystemStatus.Of(".") is not { Blocks: > 0, AvailableBytes: < MinFreeBytes };
        if (!hasRoom) RemoveAbandoned();

        var path = hasRoom ? System.IO.Path.GetFullPath("scratch") : $"{Memory}{Prefix}{Guid.NewGuid():N}";
        Directory.CreateDirectory(path, Private);
        return path;
    }

    /// <summary>An operation that ends between two steps leaves its directory, and no sandbox takes one in memory with it.</summary>
    private static void RemoveAbandoned()
    {
        var before = TimeProvider.System.GetUtcNow() - AbandonedAfter;
        var old = Directory.GetDirectories(Memory, $"{Prefix}*").Where(path => IsOwn(path) && Directory.GetLastWriteTimeUtc(path) < before);
        old.ToList().ForEach(TreeEraser.Delete);
    }
}
