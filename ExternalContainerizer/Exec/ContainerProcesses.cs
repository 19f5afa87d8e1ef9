using System.Globalization;
using MesosOrleans.Launcher;

namespace MesosOrleans.ExternalContainerizer.Exec;

/// <summary>Ends a command in a container from outside, because neither Docker nor an OCI runtime has a call for that.</summary>
/// <param name="cgroup">A part of the name of the container's cgroups.</param>
internal sealed class ContainerProcesses(string cgroup)
{
    private const int PassesMax = 16;

    /// <summary>False also if the engine runs in another PID namespace, where the number means another process.</summary>
    public bool Contains(int pid) => Read(pid, "cgroup").Contains(cgroup, StringComparison.Ordinal);

    /// <summary>Kills the leader's session and its descendants. They stop first, because the container adopts orphans.</summary>
    public void KillSession(int leader)
    {
        if (leader <= 0) return;
        HashSet<int> found = [];
        for (int pass = 0, before = -1; pass < PassesMax && found.Count > before; pass++)
        {
            before = found.Count;
            foreach (var directory in Directory.EnumerateDirectories("/proc"))
            {
                if (!int.TryParse(Path.GetFileName(directory), out var pid)) continue;
                var stat = Read(pid, "stat");
                if (stat[(stat.LastIndexOf(')') + 1)..].Split(' ', 6) is not [_, _, var parent, _, var session, _]) continue;
                var belongs = pid == leader || Number(session) == leader || found.Contains(Number(parent));
                if (belongs && Contains(pid) && found.Add(pid)) _ = Native.kill(pid, Native.SigStop);
            }
        }

        foreach (var pid in found) _ = Native.kill(pid, Native.SigKill);
    }

    /// <summary>After a command has exited. Health checks exit often, so this searches /proc only if a job may be left.</summary>
    public void KillLeftovers(int leader, bool hasJobControl)
    {
        if (leader > 1 && (hasJobControl || Native.kill(-leader, 0) == 0)) KillSession(leader);
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static string Read(int pid, string file)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/{file}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
