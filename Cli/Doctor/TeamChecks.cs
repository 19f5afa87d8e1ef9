using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;

namespace MesosOrleans.Cli.Doctor;

/// <summary>Tells whether this machine can run a team's images in a user namespace. Only root can try that.</summary>
internal static class TeamChecks
{
    private const string Check = "teams";

    /// <summary>These IDs are mapped for a moment, and no process runs as them.</summary>
    private const uint SomeRange = 0x7800_0000;

    /// <summary>From this version on, an overlay can lie on an idmapped mount.</summary>
    private static readonly Version OldestKernel = new(5, 19);

    public static IEnumerable<Finding> Run(string workDirectory)
    {
        if (!Environment.IsPrivilegedProcess) yield break;

        yield return FindObstacle(workDirectory) is { } obstacle
            ? new Finding(Check, Verdict.Warning, $"a team's images cannot run under OCI: {obstacle}",
                "use Linux 5.19 with user namespaces, and a work directory on ext4, XFS or Btrfs")
            : new Finding(Check, Verdict.Good, "a team's images can run in its user namespace");

        if (!Landlock.CanScopeSockets)
        {
            yield return new(
                Check, Verdict.Warning, "teams can reach each other's abstract Unix sockets", "use Linux 6.12 with Landlock enabled");
        }
    }

    private static string? FindObstacle(string workDirectory)
    {
        if (Environment.OSVersion.Version < OldestKernel) return $"the kernel is {Environment.OSVersion.Version.ToString(2)}";

        var existing = Path.GetFullPath(workDirectory);
        while (!Directory.Exists(existing)) existing = Path.GetDirectoryName(existing)!;
        try
        {
            using var directory = PathHandle.OpenDirectory(existing);
            var space = UserNamespace.Create(new(SomeRange, SomeRange, SomeRange, []));
            var canMap = MountCalls.CanMap(directory, space);
            Native.close(space);
            return canMap ? null : $"the file system of {existing} cannot map owners";
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }
}
