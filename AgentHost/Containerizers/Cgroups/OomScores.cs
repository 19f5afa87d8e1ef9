using System.Globalization;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>Sets the <c>oom_score_adj</c> of the processes in a cgroup. Their later children inherit it.</summary>
internal static class OomScores
{
    /// <summary>
    /// The bytes by which the kernel weighs a score: the limit of a team's cgroup, or else the machine's memory. A score of that scale
    /// ranks processes by how far they are above their requests.
    /// </summary>
    public static long CeilingOf(CgroupLayout layout)
    {
        var machine = Launcher.Native.MachineMemory();
        if (layout.Team is null) return machine;

        var limit = ControlText.Number(CgroupStore.Read(layout.RootOf("memory"), new CgroupMemory(layout.Version).HardLimitFile));
        return Math.Min(machine, (long)(limit ?? CgroupMemory.Unlimited));
    }

    // A later pass finds the children that were forked during an earlier one.
    private const int Passes = 3;

    public static void Set(string cgroup, int score)
    {
        HashSet<string> done = [];
        for (var pass = 0; pass < Passes; pass++)
        {
            var processes = (CgroupStore.Read(cgroup, "cgroup.procs") ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries);
            foreach (var pid in processes.Where(done.Add))
            {
                try
                {
                    File.WriteAllText($"/proc/{pid}/oom_score_adj", score.ToString(CultureInfo.InvariantCulture));
                }
                catch (Exception e) when (e is IOException or UnauthorizedAccessException)
                {
                    // The process has ended.
                }
            }
        }
    }
}
