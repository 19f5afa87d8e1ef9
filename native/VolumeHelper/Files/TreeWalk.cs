using MesosOrleans.FileTrees;

namespace MesosOrleans.VolumeHelpers;

/// <summary>Something in a volume. <see cref="Parent"/> is open only until the walk goes on.</summary>
/// <param name="Parent">Its directory.</param>
/// <param name="Name">Its name there.</param>
/// <param name="Path">Below the volume's top.</param>
/// <param name="Status">What it is.</param>
internal readonly record struct TreeEntry(DirectoryHandle Parent, RawName Name, RawName Path, FileStatus Status)
{
    private const long NanosecondsPerSecond = 1_000_000_000;

    public bool IsFile => Status.Kind == FileKind.File;

    public long HoleBytes => IsFile ? Status.Size - (long)Status.AllocatedBytes : 0;

    /// <summary>A path that leads to it while <see cref="Parent"/> is open.</summary>
    public RawName ProcPath => new($"{Parent.ProcPath}/{Name.Bytes}");

    /// <summary>A time of whole seconds may be from a file system that records no fractions.</summary>
    public bool MayHaveChangedSince(long nanoseconds)
    {
        var changed = Status.ChangedNanoseconds;
        return (changed % NanosecondsPerSecond == 0 ? changed + NanosecondsPerSecond : changed) >= nanoseconds;
    }
}

/// <summary>Lists a volume in the order of its names, without a <c>lost+found</c> at its top. It skips what vanishes meanwhile.</summary>
internal static class TreeWalk
{
    public const string LostAndFound = "lost+found";

    public static IEnumerable<TreeEntry> Of(string volume)
    {
        using var top = DirectoryHandle.Open(volume);
        foreach (var entry in Below(top, ""))
        {
            yield return entry;
        }
    }

    private static IEnumerable<TreeEntry> Below(DirectoryHandle directory, string prefix)
    {
        var names = directory.List();
        names.Sort((left, right) => string.CompareOrdinal(left.Bytes, right.Bytes));
        foreach (var name in names)
        {
            var path = prefix + name.Bytes;
            if (path == LostAndFound || directory.StatusOf(name) is not { } status) continue;

            yield return new(directory, name, new(path), status);
            using var child = status.Kind == FileKind.Directory ? directory.OpenDirectory(name) : null;
            if (child is null) continue;

            foreach (var entry in Below(child, path + "/"))
            {
                yield return entry;
            }
        }
    }
}
