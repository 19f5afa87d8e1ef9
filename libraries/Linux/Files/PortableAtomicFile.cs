namespace MesosOrleans.FileTrees;

/// <summary>Carries out <see cref="AtomicFile.Write"/> on macOS and Windows, where the command line and the silo also run.</summary>
internal static class PortableAtomicFile
{
    public static void Write(string path, ReadOnlySpan<byte> content, UnixFileMode mode, AtomicWrite options)
    {
        if (options.HasFlag(AtomicWrite.CreateDirectory)) Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);

        var creation = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) creation.UnixCreateMode = mode;

        var draft = AtomicFile.DraftOf(path, options);
        File.Delete(draft);
        try
        {
            using (var file = new FileStream(draft, creation))
            {
                file.Write(content);
                file.Flush(flushToDisk: options.HasFlag(AtomicWrite.Flush));
            }

            File.Move(draft, path, overwrite: true);
        }
        catch
        {
            File.Delete(draft);
            throw;
        }
    }
}
