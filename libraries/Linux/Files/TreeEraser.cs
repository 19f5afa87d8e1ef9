namespace MesosOrleans.FileTrees;

/// <summary>Deletes the content of a directory. It never follows a symbolic link and never enters a mount.</summary>
internal static class TreeEraser
{
    /// <summary>Deeper directories move to the top first, so that no tree can exhaust the stack or the file descriptors.</summary>
    private const int MaxDepth = 64;

    /// <exception cref="IOException">Something is left. A later call continues.</exception>
    public static void Empty(string directory)
    {
        Unlock(directory);
        using var top = DirectoryHandle.Open(directory);
        Empty(top);
        top.Flush();
    }

    public static void Empty(DirectoryHandle top)
    {
        while (Empty(top, top, 0))
        {
        }
    }

    /// <summary>Deletes a tree, also if it has names that System.IO cannot address because they are not UTF-8.</summary>
    public static void Delete(string directory)
    {
        // System.IO deletes by full paths, and so follows a link that somebody puts in place of a directory meanwhile.
        if (new DirectoryInfo(directory) is { Exists: true, LinkTarget: null })
        {
            Unlock(directory);
            using var top = DirectoryHandle.Open(directory);
            Empty(top);
        }

        Directory.Delete(directory);
    }

    /// <summary>Returns false if the directory was empty already.</summary>
    private static bool Empty(DirectoryHandle top, DirectoryHandle directory, int depth)
    {
        var names = directory.List();
        // The attempt to remove a mount point throws, so the walk does not get inside.
        foreach (var name in names.Where(name => !directory.TryUnlink(name)).ToList().Where(name => !directory.TryRemoveDirectory(name)))
        {
            if (!Environment.IsPrivilegedProcess) directory.GrantOwnerAccess(name);
            if (depth == MaxDepth)
            {
                top.MoveHere(directory, name, RawName.Of(Guid.NewGuid().ToString("N")));
                continue;
            }

            using var child = directory.OpenDirectory(name);
            if (child is not null) Empty(top, child, depth + 1);
            directory.TryRemoveDirectory(name);
        }

        return names.Count > 0;
    }

    private static void Unlock(string directory)
    {
        const UnixFileMode OwnerAll = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        var mode = File.GetUnixFileMode(directory);
        if (!mode.HasFlag(OwnerAll)) File.SetUnixFileMode(directory, mode | OwnerAll);
    }
}
