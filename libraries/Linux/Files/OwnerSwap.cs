using MesosOrleans.Launcher;
using MesosOrleans.Linux;
using static MesosOrleans.FileTrees.AttributeCalls;

namespace MesosOrleans.FileTrees;

/// <summary>
/// Lets a team's tasks with and without an image share a volume. Whichever comes second sees the files of the first as its own, and what
/// it creates is stored as the first one's.
/// </summary>
internal static class OwnerSwap
{
    /// <summary>Backups and moves keep this namespace. A team that forges the mark affects only its own containers.</summary>
    private const string Attribute = "user.mesos.outside";

    /// <summary>Bounds the work of a launch. An entry point makes only a few.</summary>
    private const int MaxDirectories = 64;

    /// <summary>Whether a task without an image was first.</summary>
    public static bool IsMarked(string directory) => getxattr(directory, Attribute, [], 0) >= 0;

    /// <summary>Follows no link at the end of the path, which the team may have put there.</summary>
    public static void Mark(string directory) => _ = lsetxattr(directory, Attribute, "1"u8, 1, 0);

    /// <summary>
    /// Finds the directories that an entry point has given to other users, such as a database's, down to two levels below the top.
    /// </summary>
    public static List<(string Path, FileStatus Status)> FindGiven(string top, uint owner)
    {
        var first = DirectoriesIn(top);
        var second = first.Where(one => one.Status.UserId == owner).SelectMany(one => DirectoriesIn(one.Path));
        return [.. first.Concat(second).Where(one => one.Status.UserId != owner).Take(MaxDirectories)];
    }

    /// <summary>Covers a directory with itself, where these IDs have changed places. It does nothing if the file system cannot.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public static void Mount(PathHandle directory, (uint One, uint Other) users, (uint One, uint Other) groups = default)
    {
        var space = UserNamespace.Create(IdExtent.Swap(users.One, users.Other), IdExtent.Swap(groups.One, groups.Other));
        try
        {
            if (MountCalls.CanMap(directory, space)) MountCalls.BindMapped(directory, directory, space);
        }
        finally
        {
            Native.close(space);
        }
    }

    private static List<(string Path, FileStatus Status)> DirectoriesIn(string directory)
    {
        List<(string, FileStatus)> found = [];
        try
        {
            foreach (var path in Directory.EnumerateDirectories(directory).Take(MaxDirectories))
            {
                if (FileStatusStore.Of(path) is { Kind: FileKind.Directory } status) found.Add((path, status));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A running task has removed or replaced it.
        }

        return found;
    }
}
