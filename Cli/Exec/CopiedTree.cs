using System.Formats.Tar;
using MesosOrleans.Cli.Services;

namespace MesosOrleans.Cli.Exec;

/// <summary>This machine's side of <c>mesos cp</c>. A task may send any archive, so only files and directories are made from one.</summary>
internal static class CopiedTree
{
    /// <summary>A copy gets no set-ID bit.</summary>
    public const UnixFileMode Permissions = (UnixFileMode)0b111_111_111;

    /// <summary>The file stands beside its target until the caller knows that it is whole.</summary>
    public static async Task Save(Stream content, string path, UnixFileMode mode, CancellationToken cancel)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = mode & Permissions;

        await using var file = new FileStream(path, options);
        await content.CopyToAsync(file, cancel);
    }

    public static string PartOf(string path) => Path.Join(Path.GetDirectoryName(path), $".mesos-cp-{Guid.NewGuid():N}");

    public static async Task Pack(string root, Stream archive, CancellationToken cancel)
    {
        await using var writer = new TarWriter(archive, TarEntryFormat.Gnu, leaveOpen: true);
        var pending = new Stack<DirectoryInfo>([new(root)]);
        while (pending.TryPop(out var directory))
        {
            foreach (var entry in directory.EnumerateFileSystemInfos())
            {
                await writer.WriteEntryAsync(entry.FullName, Path.GetRelativePath(root, entry.FullName), cancel);
                if (entry is DirectoryInfo { LinkTarget: null } child) pending.Push(child);
            }
        }
    }

    public static async Task Unpack(Stream archive, string root, CancellationToken cancel)
    {
        await using var reader = new TarReader(archive, leaveOpen: true);
        HashSet<string> written = [];
        while (await reader.GetNextEntryAsync(copyData: false, cancel) is { } entry)
        {
            var path = PathIn(root, entry.Name);
            switch (entry.EntryType)
            {
                case TarEntryType.Directory:
                    MakeDirectory(path, entry.Mode);
                    break;
                case TarEntryType.RegularFile or TarEntryType.V7RegularFile:
                    await Replace(path, entry.DataStream ?? Stream.Null, entry, cancel);
                    written.Add(path);
                    break;
                case TarEntryType.HardLink when written.Contains(PathIn(root, entry.LinkName)):
                    await using (var first = File.OpenRead(PathIn(root, entry.LinkName))) await Replace(path, first, entry, cancel);
                    break;
                default:
                    ServiceSession.Warn([$"{entry.Name} is left out, because it is a link or a special file"]);
                    break;
            }
        }
    }

    /// <summary>The owner must be able to fill it.</summary>
    private static void MakeDirectory(string path, UnixFileMode mode)
    {
        const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
        else Directory.CreateDirectory(path, (mode & Permissions) | Owner);
    }

    private static async Task Replace(string path, Stream content, TarEntry entry, CancellationToken cancel)
    {
        var part = PartOf(path);
        try
        {
            await Save(content, part, entry.Mode | UnixFileMode.UserRead, cancel);
            if (new FileInfo(part).Length < entry.Length) throw new EndOfStreamException($"the archive ends within {entry.Name}");

            File.SetLastWriteTimeUtc(part, entry.ModificationTime.UtcDateTime);
            File.Move(part, path, overwrite: true);
        }
        finally
        {
            if (File.Exists(part)) File.Delete(part);
        }
    }

    /// <summary>Refuses a name that leads out of the root, also through a link that is there already.</summary>
    private static string PathIn(string root, string name)
    {
        var path = root;
        foreach (var part in name.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(part => part != "."))
        {
            var isBehindLink = path != root && new FileInfo(path).LinkTarget is not null;
            if (part == ".." || isBehindLink) throw new CliException($"'{name}' would lead out of {root}, so the copying has stopped");

            path = Path.Join(path, part);
        }

        return path;
    }
}
