using MesosOrleans.Linux;

namespace MesosOrleans.Cli.Doctor;

/// <summary>Tells whether this machine can wall teams in. Only root can try that.</summary>
internal static class TeamChecks
{
    private const string Check = "teams";

    public static IEnumerable<Finding> Run(string workDirectory)
    {
        if (!Environment.IsPrivilegedProcess) yield break;

        yield return UserNamespaceProbe.FindObstacle(workDirectory) is { } obstacle
            ? new Finding(Check, Verdict.Warning, $"a team's images cannot run under OCI: {obstacle}",
                "use Linux 5.19 with user namespaces, and a work directory on ext4, XFS or Btrfs")
            : new Finding(Check, Verdict.Good, "a team's images can run in its user namespace");

        if (!Landlock.CanScopeSockets)
        {
            yield return new(
                Check, Verdict.Warning, "teams can reach each other's abstract Unix sockets", "use Linux 6.12 with Landlock enabled");
        }
    }
}
