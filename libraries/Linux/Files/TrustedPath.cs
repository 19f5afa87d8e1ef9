namespace MesosOrleans.FileTrees;

/// <summary>Checks that no user but root can change a directory, or put another one in its place.</summary>
internal static class TrustedPath
{
    /// <summary>The kernel's limit.</summary>
    private const int MaxLinks = 40;

    /// <summary>Returns what another user controls on the way to a directory, or null. Parts that do not exist yet pass.</summary>
    /// <param name="path">A full path.</param>
    public static string? Validate(string path)
    {
        var names = new Stack<string>(Enumerable.Reverse(path.Split('/')));
        var current = "/";
        var links = 0;
        while (names.TryPop(out var name))
        {
            // The walk has resolved every link so far, so ".." is the parent that the kernel takes too.
            var next = Path.GetFullPath(Path.Join(current, name));
            if (FileStatusStore.Of(next) is not { } status) return null;
            if (ValidateStep(next, status) is { } problem) return problem;
            if (status.Kind != FileKind.Link)
            {
                current = next;
                continue;
            }

            if (++links > MaxLinks) return $"{next} leads through too many links";

            var target = new FileInfo(next).LinkTarget!;
            foreach (var part in Enumerable.Reverse(target.Split('/'))) names.Push(part);
            if (target.StartsWith('/')) current = "/";
        }

        // The sticky bit protects only the entries that exist, and another user could make the others first.
        return FileStatusStore.Of(current) is { } last && IsWritableByOthers(last) ? $"other users may write to {current}" : null;
    }

    private static string? ValidateStep(string path, FileStatus status)
    {
        if (status.UserId != 0) return $"{path} belongs to the user with the ID {status.UserId}";

        var isReplaceable = status.Kind == FileKind.Directory && IsWritableByOthers(status) && !status.Mode.HasFlag(UnixFileMode.StickyBit);
        return isReplaceable ? $"other users may write to {path}" : null;
    }

    private static bool IsWritableByOthers(FileStatus status) =>
        status.Mode.HasFlag(UnixFileMode.OtherWrite) || (status.Mode.HasFlag(UnixFileMode.GroupWrite) && status.GroupId != 0);
}
