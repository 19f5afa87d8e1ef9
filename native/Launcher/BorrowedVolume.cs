using MesosOrleans.FileTrees;
using MesosOrleans.Linux;

namespace MesosOrleans.Launcher;

/// <summary>
/// A volume that belongs to a user of the team's images. A task without an image sees that user's files as its own, and what it creates
/// is stored as that user's.
/// </summary>
internal sealed record BorrowedVolume(uint UserId, uint GroupId, string Path)
{
    /// <summary>Reads UID:GID:PATH, or returns null.</summary>
    public static BorrowedVolume? Parse(string text) =>
        text.Split(':', 3) is [var first, var second, var path] && uint.TryParse(first, out var user) && uint.TryParse(second, out var group)
            ? new(user, group, path)
            : null;

    /// <summary>On a file system that cannot map owners, the volume stays as it is.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public void Mount(FileCredentials task)
    {
        using var sandbox = PathHandle.OpenDirectory(".");
        using var volume = task.Run(() => sandbox.Resolve(Path));
        var space = UserNamespace.Create(IdExtent.Swap(UserId, task.UserId), IdExtent.Swap(GroupId, task.GroupId));
        try
        {
            if (MountCalls.CanMap(volume, space)) MountCalls.BindMapped(volume, volume, space);
        }
        finally
        {
            Native.close(space);
        }
    }
}
