using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>
/// Writes files below a sandbox. A symbolic link may point anywhere, because nothing is ever written through one. An existing file is
/// replaced and never opened. A directory is never replaced, because it may be a volume's source. Setuid and setgid bits are dropped.
/// </summary>
internal sealed class SandboxTreeStore(string root, FetchBudget budget)
{
    private const UnixFileMode Permissions = (UnixFileMode)0x1FF; // rwxrwxrwx

    // An agent that is not root needs these permissions to fill a directory, and later to delete it.
    private const UnixFileMode OwnerAll = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Bounds the agent's memory. Beyond it, a directory that is still being filled gets the time of its unpacking.</summary>
    private const int MaxRememberedChars = 8 << 20;

    private readonly Dictionary<RawName, FileTime> _directoryTimes = [];
    private int _rememberedChars;

    public void AddDirectory(ArchivePath path, UnixFileMode mode, FileTime modified, bool replacesFile)
    {
        budget.TakeEntry();
        if (path.Parts.IsEmpty) return;
        using var parent = OpenParent(path);
        if (replacesFile) parent.TryUnlink(path.Parts[^1]);
        using var directory = Enter(parent, path.Parts[^1], path);
        directory.SetMode((mode & (Permissions | UnixFileMode.StickyBit)) | OwnerAll);
        var name = new RawName(string.Join('/', path.Parts.Select(part => part.Bytes)));
        _directoryTimes[name] = modified;
        _rememberedChars += name.Bytes.Length;
        if (_rememberedChars > MaxRememberedChars) Finish();
    }

    public void AddFile(ArchivePath path, UnixFileMode mode, FileTime modified, Action<Stream> write)
    {
        using var parent = MakeRoom(path);
        using var file = new FileStream(parent.CreateFile(path.Parts[^1]), FileAccess.Write, bufferSize: 0);
        write(file);
        File.SetUnixFileMode(file.SafeFileHandle, mode & Permissions);
        parent.SetTime(path.Parts[^1], modified);
    }

    public void AddPipe(ArchivePath path, UnixFileMode mode, FileTime modified)
    {
        using var parent = MakeRoom(path);
        parent.CreatePipe(path.Parts[^1]);
        using var pipe = parent.OpenFile(path.Parts[^1]);
        File.SetUnixFileMode(pipe, mode & Permissions);
        parent.SetTime(path.Parts[^1], modified);
    }

    public void AddLink(ArchivePath path, RawName target, FileTime modified)
    {
        using var parent = MakeRoom(path);
        parent.CreateLink(path.Parts[^1], target);
        parent.SetTime(path.Parts[^1], modified);
    }

    public void AddHardLink(ArchivePath path, ArchivePath existing)
    {
        using var from = OpenParent(existing);
        if (path.Parts.SequenceEqual(existing.Parts))
        {
            // GNU tar stores a file that was named twice as a link to itself.
            if (from.Contains(existing.Parts[^1])) return;
        }
        else
        {
            using var parent = MakeRoom(path);
            if (parent.TryCreateHardLink(path.Parts[^1], from, existing.Parts[^1])) return;
        }

        throw new FetchException($"the hard link '{path.Text}' in it leads to '{existing.Text}', which is not in the archive");
    }

    /// <summary>Gives a finished download its place.</summary>
    public void Move(string file, ArchivePath path)
    {
        using var parent = MakeRoom(path);
        parent.MoveHere(file, path.Parts[^1]);
    }

    /// <summary>Sets the directories' times, which changed while the directories were filled.</summary>
    public void Finish()
    {
        foreach (var (name, modified) in _directoryTimes)
        {
            var path = ArchivePath.Parse(name);
            using var parent = OpenParent(path);
            parent.SetTime(path.Parts[^1], modified);
        }

        _directoryTimes.Clear();
        _rememberedChars = 0;
    }

    /// <summary>Frees the path's name and returns its parent.</summary>
    private DirectoryHandle MakeRoom(ArchivePath path)
    {
        budget.TakeEntry();
        var parent = OpenParent(path);
        try
        {
            return parent.TryUnlink(path.Parts[^1]) ? parent : throw new FetchException($"'{path.Text}' is a directory already");
        }
        catch
        {
            parent.Dispose();
            throw;
        }
    }

    private DirectoryHandle OpenParent(ArchivePath path)
    {
        if (path.IsReserved) throw new FetchException($"'{path.Text}' would take the place of the sandbox or of the task's output");
        var current = DirectoryHandle.Open(root);
        foreach (var name in path.Parts.AsSpan()[..^1])
        {
            using var above = current;
            current = Enter(above, name, path);
        }

        if (!VolumeLinks.IsLink(current, path.Parts[^1])) return current;
        current.Dispose();
        throw new FetchException($"'{path.Text}' would take the place of a persistent volume; choose another container_path");
    }

    private DirectoryHandle Enter(DirectoryHandle parent, RawName name, ArchivePath path)
    {
        if (parent.OpenDirectory(name) is { } existing) return existing;
        if (parent.TryCreateDirectory(name)) budget.TakeEntry();
        return parent.OpenDirectory(name) ?? throw new FetchException($"'{path.Text}' leads through '{name}', which is a link or a file");
    }
}
