using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.FileTrees;

namespace MesosOrleans.Launcher;

/// <summary>Appends to a log in a sandbox, and renames a full one to NAME.1, NAME.2 and so on.</summary>
/// <remarks>
/// The writer may be root while the task owns the directory, so it writes only to a regular file with a single name. It opens the file
/// for each write, because health checks append to the same log. Writing allocates nothing, which keeps a launcher small.
/// Once any output is dropped, the empty file NAME.cut tells readers that the log is not whole.
/// </remarks>
/// <param name="directory">A descriptor, which the caller keeps open.</param>
/// <param name="name">The log's file name.</param>
/// <param name="limit">When the log rotates.</param>
internal sealed unsafe partial class RotatingLog(int directory, string name, LogLimit limit)
{
    public const string CutSuffix = ".cut";

    private const int OwnerWrites = 0x1A4, NameMax = 256;

    /// <summary>Drops what cannot be written, for example on a full disk, so that the task does not block.</summary>
    public void Write(ReadOnlySpan<byte> data)
    {
        while (!data.IsEmpty && Open(out var size) is >= 0 and var file)
        {
            var room = (int)Math.Clamp(limit.Bytes - size, 0, data.Length);
            nint written;
            fixed (byte* start = data) written = Native.write(file, start, room);
            Native.close(file);
            if (room == 0 ? !Rotate() : written <= 0) break;
            data = data[Math.Max(0, (int)written)..];
        }

        if (!data.IsEmpty) MarkAsCut();
    }

    private void MarkAsCut()
    {
        Span<byte> path = stackalloc byte[NameMax];
        path.Clear();
        var length = Encoding.UTF8.GetBytes(name, path);
        Encoding.UTF8.GetBytes(CutSuffix, path[length..]);
        var file = openat(directory, path, Native.WriteOnly | Native.Create | Native.Exclusive | Native.CloseOnExec, OwnerWrites);
        if (file < 0) return;

        var owner = FileStatusStore.Of(directory).GetValueOrDefault();
        _ = Descriptors.fchown(file, owner.UserId, owner.GroupId);
        Native.close(file);
    }

    private int Open(out long size)
    {
        var path = PathOf(0, stackalloc byte[NameMax]);
        var flags = Native.WriteOnly | Native.Append | Native.NoFollow | Native.NonBlocking | Native.CloseOnExec;
        var file = openat(directory, path, flags, 0);
        if (file < 0 && (file = openat(directory, path, flags | Native.Create | Native.Exclusive, OwnerWrites)) >= 0)
        {
            var owner = FileStatusStore.Of(directory).GetValueOrDefault();
            _ = Descriptors.fchown(file, owner.UserId, owner.GroupId);
        }

        var status = FileStatusStore.Of(file);
        size = status?.Size ?? 0;
        if (file < 0 || status is { Kind: FileKind.File, Links: 1 }) return file;
        Native.close(file);
        return -1;
    }

    // The oldest file moves first, so a reader that searches from the newest file to the oldest misses none.
    private bool Rotate()
    {
        Span<byte> from = stackalloc byte[NameMax], to = stackalloc byte[NameMax];
        var dropsOldest = faccessat(directory, PathOf(Math.Max(0, limit.Files), from), 0, 0) == 0;
        if (dropsOldest) MarkAsCut();
        if (limit.Files <= 0) return unlinkat(directory, PathOf(0, from), 0) == 0;
        var result = 0;
        for (var age = limit.Files; age > 0; age--) result = renameat(directory, PathOf(age - 1, from), directory, PathOf(age, to));
        return result == 0;
    }

    private ReadOnlySpan<byte> PathOf(int age, Span<byte> buffer)
    {
        buffer.Clear();
        var length = Encoding.UTF8.GetBytes(name, buffer);
        if (age == 0) return buffer;
        buffer[length] = (byte)'.';
        age.TryFormat(buffer[(length + 1)..], out _, provider: null);
        return buffer;
    }

    [LibraryImport("libc")]
    private static partial int openat(int directory, ReadOnlySpan<byte> path, int flags, int mode);

    [LibraryImport("libc")]
    private static partial int faccessat(int directory, ReadOnlySpan<byte> path, int mode, int flags);

    [LibraryImport("libc")]
    private static partial int renameat(int fromDirectory, ReadOnlySpan<byte> from, int toDirectory, ReadOnlySpan<byte> to);

    [LibraryImport("libc")]
    private static partial int unlinkat(int directory, ReadOnlySpan<byte> path, int flags);
}
