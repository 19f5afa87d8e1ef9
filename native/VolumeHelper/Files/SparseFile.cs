using System.Text;
using MesosOrleans.FileTrees;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.VolumeHelpers;

/// <summary>
/// A file with large holes. restic 0.14 would allocate it whole, which may be more than the disk has, so a restore writes it from a stream.
/// </summary>
/// <param name="Path">Below the volume's top.</param>
/// <param name="Mode">Its permissions.</param>
/// <param name="UserId">Its owner.</param>
/// <param name="GroupId">Its group.</param>
/// <param name="Modified">When its content last changed.</param>
internal sealed record SparseFile(string Path, UnixFileMode Mode, uint UserId, uint GroupId, FileTime Modified)
{
    private const int BlockBytes = 4096, BufferBytes = 256 * BlockBytes;

    /// <summary>Each such file costs a call of restic.</summary>
    private const long MinHoleBytes = 32 << 20;

    /// <summary>Returns null for any other file. restic must restore a file with several names, and takes a name only as text.</summary>
    public static SparseFile? Of(TreeEntry entry)
    {
        var status = entry.Status;
        var suits = entry.HoleBytes >= MinHoleBytes && status.Links == 1 && entry.Path.IsText;
        var path = suits ? Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(entry.Path.Bytes)) : null;
        return path is null ? null : new(path, status.Mode, status.UserId, status.GroupId, status.ModifiedTime);
    }

    /// <summary>Frees the blocks of a file that have only zeros. A file system without holes keeps them.</summary>
    public static void PunchHoles(SafeFileHandle file)
    {
        var buffer = new byte[BufferBytes];
        long offset = 0, zerosFrom = 0;
        for (int count; (count = RandomAccess.Read(file, buffer, offset)) > 0; offset += count)
        {
            foreach (var (at, length) in DataBlocks(buffer, count))
            {
                Punch(zerosFrom, offset + at);
                zerosFrom = offset + at + length;
            }
        }

        Punch(zerosFrom, offset);

        void Punch(long from, long to) => _ = to > from && DiskBlocks.TryPunchHole(file, from, to - from);
    }

    /// <summary>Creates the file below a restored directory. No name or link in the snapshot can lead outside.</summary>
    public void Create(string directory, Stream content)
    {
        var names = Path.Split('/').Select(part => part == ".." ? throw Misplaced() : RawName.Of(part)).ToArray();
        var parent = DirectoryHandle.Open(directory);
        foreach (var name in names[..^1])
        {
            using var above = parent;
            parent = above.OpenDirectory(name) ?? throw Misplaced();
        }

        using (parent)
        {
            DirectoryEdit.Quietly(parent, () => Write(parent, names[^1], content));
        }
    }

    /// <summary>The runs of blocks that have other bytes than zeros.</summary>
    private static IEnumerable<(int At, int Length)> DataBlocks(byte[] buffer, int count)
    {
        var start = 0;
        for (var at = 0; at < count; at += BlockBytes)
        {
            if (buffer.AsSpan(at, Math.Min(BlockBytes, count - at)).ContainsAnyExcept((byte)0)) continue;
            if (at > start) yield return (start, at - start);

            start = at + BlockBytes;
        }

        if (count > start) yield return (start, count - start);
    }

    private StepException Misplaced() => new($"the backup has no directory for {Path}");

    private void Write(DirectoryHandle parent, RawName name, Stream content)
    {
        using var file = parent.CreateFile(name);
        var buffer = new byte[BufferBytes];
        long offset = 0;
        for (int count; (count = content.ReadAtLeast(buffer, BufferBytes, throwOnEndOfStream: false)) > 0; offset += count)
        {
            foreach (var (at, length) in DataBlocks(buffer, count))
            {
                RandomAccess.Write(file, buffer.AsSpan(at, length), offset + at);
            }
        }

        RandomAccess.SetLength(file, offset);
        if (Environment.IsPrivilegedProcess) parent.SetOwner(name, UserId, GroupId);
        parent.SetMode(name, Mode);
        parent.SetTime(name, Modified);
    }
}
