using System.Text.Json.Serialization;
using MesosOrleans.FileTrees;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.VolumeHelpers;

/// <summary>
/// What restic 0.14 does not restore of a volume: holes, the target of a link that is not UTF-8, and for a user other than root the
/// extended attributes of what is read-only. Each snapshot has these in a file. Names have one character for each byte.
/// </summary>
internal sealed record VolumeExtras(List<string> SparseFiles, List<ExtraLink> Links, List<ExtraAttribute> Attributes)
{
    private const int BlockBytes = 4096, MinHoleBytes = 64 << 10;

    public VolumeExtras()
        : this([], [], [])
    {
    }

    public void Note(TreeEntry entry)
    {
        var path = entry.Path.Bytes;
        if (entry.IsFile && entry.Status.Size - (long)entry.Status.AllocatedBytes >= MinHoleBytes) SparseFiles.Add(path);

        if (entry.Status.Kind == FileKind.Link)
        {
            if (entry.Parent.ReadRawLink(entry.Name) is { } target && !System.Text.Ascii.IsValid(target.Bytes))
                Links.Add(new(path, target.Bytes));
        }
        else if (!entry.Status.Mode.HasFlag(UnixFileMode.UserWrite))
        {
            Attributes.AddRange(ExtendedAttributes.Of(entry.ProcPath).Select(one => new ExtraAttribute(path, one.Name.Bytes, one.Value)));
        }
    }

    /// <summary>Repairs what restic has restored. It goes by a walk, so no name in the snapshot can lead outside.</summary>
    public void Apply(string directory)
    {
        if (SparseFiles.Count + Links.Count + Attributes.Count == 0) return;

        var sparse = SparseFiles.ToHashSet();
        var links = Links.ToLookup(link => link.Path);
        var attributes = Attributes.ToLookup(attribute => attribute.Path);
        foreach (var entry in TreeWalk.Of(directory))
        {
            var path = entry.Path.Bytes;
            if (entry.Status.Kind == FileKind.Link)
            {
                if (links[path].FirstOrDefault() is { } link) Relink(entry, new(link.Target));
                continue;
            }

            if (entry.IsFile && sparse.Contains(path)) Rewrite(entry, [], punchesHoles: true);
            if (attributes.Contains(path)) Rewrite(entry, attributes[path], punchesHoles: false);
        }
    }

    private static void Relink(TreeEntry entry, RawName target)
    {
        if (entry.Parent.ReadRawLink(entry.Name) == target) return;

        var itself = new RawName(".");
        var parent = entry.Parent.StatusOf(itself)!.Value;
        entry.Parent.SetMode(parent.Mode | UnixFileMode.UserWrite);
        entry.Parent.TryUnlink(entry.Name);
        entry.Parent.CreateLink(entry.Name, target);
        if (Environment.IsPrivilegedProcess) entry.Parent.SetOwner(entry.Name, entry.Status.UserId, entry.Status.GroupId);
        entry.Parent.SetTime(entry.Name, entry.Status.ModifiedTime);
        entry.Parent.SetTime(itself, parent.ModifiedTime);
        entry.Parent.SetMode(parent.Mode);
    }

    /// <summary>A write takes a program's capabilities away, so all attributes are set again afterwards.</summary>
    private static void Rewrite(TreeEntry entry, IEnumerable<ExtraAttribute> missing, bool punchesHoles)
    {
        var present = ExtendedAttributes.Of(entry.ProcPath);
        entry.Parent.SetMode(entry.Name, entry.Status.Mode | UnixFileMode.UserRead | UnixFileMode.UserWrite);
        if (punchesHoles)
        {
            using var path = entry.Parent.OpenPath(entry.Name)!;
            using var file = File.OpenHandle(FileNative.PathOf(path), FileMode.Open, FileAccess.ReadWrite);
            PunchHoles(file);
        }

        // An access list would make the file read-only again, so it comes last.
        var all = present.Concat(missing.Select(one => (Name: new RawName(one.Name), one.Value)));
        foreach (var (name, value) in all.OrderBy(one => one.Name.Bytes.StartsWith("system.", StringComparison.Ordinal)))
        {
            entry.Parent.TrySetAttribute(entry.Name, name, value);
        }

        entry.Parent.SetMode(entry.Name, entry.Status.Mode);
        entry.Parent.SetTime(entry.Name, entry.Status.ModifiedTime);
    }

    private static void PunchHoles(SafeFileHandle file)
    {
        var buffer = new byte[256 * BlockBytes];
        long offset = 0, zerosFrom = 0;
        for (int count; (count = RandomAccess.Read(file, buffer, offset)) > 0; offset += count)
        {
            for (var at = 0; at < count; at += BlockBytes)
            {
                var length = Math.Min(BlockBytes, count - at);
                if (!buffer.AsSpan(at, length).ContainsAnyExcept((byte)0)) continue;

                Punch(zerosFrom, offset + at);
                zerosFrom = offset + at + length;
            }
        }

        Punch(zerosFrom, offset);

        // A file system without holes keeps the zeros.
        void Punch(long from, long to) => _ = to > from && DiskBlocks.TryPunchHole(file, from, to - from);
    }
}

internal sealed record ExtraLink(string Path, string Target);

internal sealed record ExtraAttribute(string Path, string Name, byte[] Value);

[JsonSerializable(typeof(VolumeExtras[]))]
internal sealed partial class ExtrasJson : JsonSerializerContext;
