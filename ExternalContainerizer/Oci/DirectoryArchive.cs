using System.Formats.Tar;
using MesosOrleans.FileTrees;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>
/// Packs a directory of an image as Docker's engine does. <see cref="TarFile"/> would look up the owners' names on this machine, which
/// crashes a statically linked program.
/// </summary>
internal static class DirectoryArchive
{
    public static void Write(string directory, Stream target)
    {
        using var writer = new TarWriter(target, leaveOpen: true);
        var waiting = new Stack<(string Path, string Name)>([(directory, "top")]);
        while (waiting.TryPop(out var next))
        {
            var status = FileStatusStore.Of(next.Path) ?? throw new ContainerizerException($"{next.Path} in the image cannot be read");
            Add(writer, next.Path, next.Name, status);
            foreach (var child in status.Kind == FileKind.Directory ? Directory.GetFileSystemEntries(next.Path) : [])
            {
                waiting.Push((child, $"{next.Name}/{Path.GetFileName(child)}"));
            }
        }
    }

    private static TarEntryType? TypeOf(FileKind kind) => kind switch
    {
        FileKind.Directory => TarEntryType.Directory,
        FileKind.File => TarEntryType.RegularFile,
        FileKind.Link => TarEntryType.SymbolicLink,
        _ => null,
    };

    private static void Add(TarWriter writer, string path, string name, FileStatus status)
    {
        if (TypeOf(status.Kind) is not { } type) return;

        var entry = new PaxTarEntry(type, name)
        {
            Mode = status.Mode,
            Uid = (int)status.UserId,
            Gid = (int)status.GroupId,
            ModificationTime = DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(status.ModifiedSeconds, 0, uint.MaxValue)),
        };
        using var content = type == TarEntryType.RegularFile ? File.OpenRead(path) : null;
        if (content is not null) entry.DataStream = content;
        if (type == TarEntryType.SymbolicLink) entry.LinkName = new FileInfo(path).LinkTarget!;
        writer.WriteEntry(entry);
    }
}
