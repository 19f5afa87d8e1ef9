using MesosOrleans.Launcher;

namespace MesosOrleans.FileTrees;

/// <summary>What <see cref="AtomicFile.Write"/> does besides replacing the file.</summary>
[Flags]
internal enum AtomicWrite
{
    None = 0,

    /// <summary>The content reaches the disk before the rename, so a power loss leaves the old file or the new one.</summary>
    Flush = 1,

    /// <summary>Creates the file's directory if it is missing.</summary>
    CreateDirectory = 2,

    /// <summary>Gives the draft a random name, for a file that several processes may write at once.</summary>
    UniqueDraft = 4,
}

/// <summary>
/// Replaces a file by writing a draft beside it and renaming that. A reader sees the old content or the new one, whole, whenever the
/// writer stops. A write that fails removes its draft, and the next write replaces one that a killed writer has left.
/// </summary>
internal static class AtomicFile
{
    /// <summary>Ends the name of every draft. No ID that becomes a file name ends so.</summary>
    public const string DraftSuffix = "~new";

    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode OwnerWrites = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    public const UnixFileMode AsUmaskAllows = OwnerWrites | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    private const int NotFound = 2, Exists = 17, Invalid = 22, NotSupported = 95;

    /// <summary>The draft has the mode, less the umask, from its first moment. The old file's mode and owner do not carry over.</summary>
    /// <exception cref="IOException">The old file is unchanged. On Linux, <c>HResult</c> is the error number.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be created, or another system refuses the write.</exception>
    public static void Write(
        string path, ReadOnlySpan<byte> content, UnixFileMode mode = AsUmaskAllows, AtomicWrite options = AtomicWrite.None)
    {
        if (!OperatingSystem.IsLinux())
        {
            PortableAtomicFile.Write(path, content, mode, options);
            return;
        }

        var draft = DraftOf(path, options);
        var descriptor = CreateDraft(draft, mode, options);
        try
        {
            if (FileWriter.WriteAll(descriptor, content) < content.Length) throw FileWriter.Failure(draft, "written");
            if (options.HasFlag(AtomicWrite.Flush)) Flush(descriptor, draft);
        }
        catch (IOException)
        {
            _ = Native.unlink(draft);
            throw;
        }
        finally
        {
            Native.close(descriptor);
        }

        Publish(draft, path);
    }

    /// <summary>Points a symbolic link at another target, so that no reader finds it missing. This works only on Linux.</summary>
    public static void Link(string path, string target, AtomicWrite options = AtomicWrite.None)
    {
        var draft = DraftOf(path, options);
        File.Delete(draft);
        File.CreateSymbolicLink(draft, target);
        Publish(draft, path);
    }

    public static string DraftOf(string path, AtomicWrite options) =>
        options.HasFlag(AtomicWrite.UniqueDraft) ? path + "." + Path.GetRandomFileName() + DraftSuffix : path + DraftSuffix;

    // The draft is always a new file, because an existing one would keep its mode, and could be a link to another.
    private static int CreateDraft(string draft, UnixFileMode mode, AtomicWrite options)
    {
        const int flags = Native.WriteOnly | Native.Create | Native.Exclusive;
        var descriptor = Native.Open(draft, flags, (int)mode);
        if (descriptor >= 0) return descriptor;

        var mayCreateDirectory = options.HasFlag(AtomicWrite.CreateDirectory);
        if (Native.Errno == Exists) _ = Native.unlink(draft);
        else if (Native.Errno == NotFound && mayCreateDirectory) Directory.CreateDirectory(Path.GetDirectoryName(draft)!);
        else throw FileWriter.Failure(draft, "opened");

        descriptor = Native.Open(draft, flags, (int)mode);
        return descriptor >= 0 ? descriptor : throw FileWriter.Failure(draft, "opened");
    }

    private static void Flush(int descriptor, string draft)
    {
        while (Native.fsync(descriptor) != 0)
        {
            // Some file systems have no flush, and are used without one.
            if (Native.Errno is Invalid or NotSupported) return;
            if (Native.Errno != Native.Interrupted) throw FileWriter.Failure(draft, "flushed");
        }
    }

    private static void Publish(string draft, string path)
    {
        if (Native.rename(draft, path) == 0) return;

        var failure = FileWriter.Failure(draft, "renamed");
        _ = Native.unlink(draft);
        throw failure;
    }
}
