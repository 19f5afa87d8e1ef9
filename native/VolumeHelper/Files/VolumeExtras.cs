using System.Text.Json.Serialization;
using MesosOrleans.FileTrees;

namespace MesosOrleans.VolumeHelpers;

/// <summary>
/// What restic 0.14 does not restore of a volume: holes, a link's target or an attribute's name that is not UTF-8, and for a user other
/// than root the extended attributes of what is read-only. Each snapshot has these in a file. Names have one character for each byte.
/// </summary>
internal sealed record VolumeExtras(List<string> SparseFiles, List<ExtraLink> Links, List<ExtraAttribute> Attributes)
{
    private const int MinHoleBytes = 64 << 10;

    /// <summary>What restic writes for a byte that is not UTF-8.</summary>
    private static readonly string Replacement = RawName.Of("\uFFFD").Bytes;

    public VolumeExtras()
        : this([], [], [])
    {
    }

    /// <summary>Those of <see cref="SparseFiles"/> that may not fit without their holes.</summary>
    public List<SparseFile> LargeHoles { get => field ??= []; init; }

    public void Note(TreeEntry entry)
    {
        var path = entry.Path.Bytes;
        if (entry.Status.Kind == FileKind.Link)
        {
            if (entry.Parent.ReadRawLink(entry.Name) is { IsText: false } target) Links.Add(new(path, target.Bytes));

            return;
        }

        if (entry.HoleBytes >= MinHoleBytes) SparseFiles.Add(path);

        var large = SparseFile.Of(entry);
        if (large is not null) LargeHoles.Add(large);

        var attributes = ExtendedAttributes.Of(entry.ProcPath);
        if (large is not null || !entry.Status.Mode.HasFlag(UnixFileMode.UserWrite) || attributes.Exists(one => !one.Name.IsText))
        {
            Attributes.AddRange(attributes.Select(one => new ExtraAttribute(path, one.Name.Bytes, one.Value)));
        }
    }

    /// <summary>Repairs what restic has restored. It goes by a walk, so no name in the snapshot can lead outside.</summary>
    /// <param name="directory">The volume's files.</param>
    /// <param name="streamed">The files that have their holes already.</param>
    public void Apply(string directory, IEnumerable<SparseFile> streamed)
    {
        if (SparseFiles.Count + Links.Count + Attributes.Count == 0) return;

        var sparse = SparseFiles.Except(streamed.Select(file => RawName.Of(file.Path).Bytes)).ToHashSet();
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
            if (attributes.Contains(path)) Rewrite(entry, [.. attributes[path]], punchesHoles: false);
        }
    }

    private static void Relink(TreeEntry entry, RawName target)
    {
        if (entry.Parent.ReadRawLink(entry.Name) == target) return;

        DirectoryEdit.Quietly(entry.Parent, () =>
        {
            entry.Parent.TryUnlink(entry.Name);
            entry.Parent.CreateLink(entry.Name, target);
            if (Environment.IsPrivilegedProcess) entry.Parent.SetOwner(entry.Name, entry.Status.UserId, entry.Status.GroupId);
            entry.Parent.SetTime(entry.Name, entry.Status.ModifiedTime);
        });
    }

    /// <summary>A write takes a program's capabilities away, so all attributes are set again afterwards.</summary>
    private static void Rewrite(TreeEntry entry, List<ExtraAttribute> saved, bool punchesHoles)
    {
        var present = ExtendedAttributes.Of(entry.ProcPath);
        entry.Parent.SetMode(entry.Name, entry.Status.Mode | UnixFileMode.UserRead | UnixFileMode.UserWrite);
        if (punchesHoles)
        {
            using var path = entry.Parent.OpenPath(entry.Name)!;
            using var file = File.OpenHandle(FileNative.PathOf(path), FileMode.Open, FileAccess.ReadWrite);
            SparseFile.PunchHoles(file);
        }

        var garbled = present.FindAll(one => saved is [_, ..] && one.Name.Bytes.Contains(Replacement, StringComparison.Ordinal));
        garbled.ForEach(one => ExtendedAttributes.Remove(entry.ProcPath, one.Name));

        // An access list would make the file read-only again, so it comes last.
        var all = present.Except(garbled).Concat(saved.Select(one => (Name: new RawName(one.Name), one.Value)));
        foreach (var (name, value) in all.OrderBy(one => one.Name.Bytes.StartsWith("system.", StringComparison.Ordinal)))
        {
            entry.Parent.TrySetAttribute(entry.Name, name, value);
        }

        entry.Parent.SetMode(entry.Name, entry.Status.Mode);
        entry.Parent.SetTime(entry.Name, entry.Status.ModifiedTime);
    }
}

internal sealed record ExtraLink(string Path, string Target);

internal sealed record ExtraAttribute(string Path, string Name, byte[] Value);

[JsonSerializable(typeof(VolumeExtras[]))]
internal sealed partial class ExtrasJson : JsonSerializerContext;
