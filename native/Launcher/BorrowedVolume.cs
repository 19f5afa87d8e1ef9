using MesosOrleans.FileTrees;

namespace MesosOrleans.Launcher;

/// <summary>A volume's directory that belongs to a user of the team's images. The task gets it through <see cref="OwnerSwap"/>.</summary>
internal sealed record BorrowedVolume(uint UserId, uint GroupId, string Path)
{
    /// <summary>Reads UID:GID:PATH, or returns null.</summary>
    public static BorrowedVolume? Parse(string text)
    {
        if (text.Split(':', 3) is not [var first, var second, var path]) return null;

        return uint.TryParse(first, out var user) && uint.TryParse(second, out var group) ? new(user, group, path) : null;
    }

    /// <exception cref="IOException">The kernel refuses.</exception>
    public void Mount(FileCredentials task)
    {
        using var directory = TryOpen(task);
        if (directory is not null) OwnerSwap.Mount(directory, (UserId, task.UserId), (GroupId, task.GroupId));
    }

    private PathHandle? TryOpen(FileCredentials task)
    {
        using var sandbox = PathHandle.OpenDirectory(".");
        try
        {
            return task.Run(() => sandbox.Resolve(Path));
        }
        catch (IOException e) when (e.HResult is PathHandle.NotFound or PathHandle.Denied)
        {
            // A running container has removed or closed it since the agent looked.
            return null;
        }
    }
}
