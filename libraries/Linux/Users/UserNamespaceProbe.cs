using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;

namespace MesosOrleans.Linux;

/// <summary>Tries whether this machine can run a team's images in a user namespace. Only root can do that.</summary>
internal static class UserNamespaceProbe
{
    /// <summary>These IDs are mapped for a moment, and no process runs as them.</summary>
    private const uint SomeRange = 0x7800_0000;

    /// <summary>From this version on, an overlay can lie on an idmapped mount.</summary>
    private static readonly Version OldestKernel = new(5, 19);

    /// <summary>Returns why it cannot, or null. The agent's work directory need not exist yet.</summary>
    public static string? FindObstacle(string workDirectory)
    {
        if (Environment.OSVersion.Version < OldestKernel) return $"the kernel is {Environment.OSVersion.Version.ToString(2)}";

        var images = Path.GetFullPath(Path.Combine(workDirectory, "containerizer"));
        while (!Directory.Exists(images)) images = Path.GetDirectoryName(images)!;
        try
        {
            using var directory = PathHandle.OpenDirectory(images);
            var space = UserNamespace.Create(new(SomeRange, SomeRange, SomeRange, []));
            var canMap = MountCalls.CanMap(directory, space);
            Native.close(space);
            return canMap ? null : $"the file system of {images} cannot map owners";
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }
}
