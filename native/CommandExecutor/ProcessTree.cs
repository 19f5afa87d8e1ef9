using MesosOrleans.Linux;

namespace MesosOrleans.CommandExecutor;

/// <summary>Which processes belong to a command.</summary>
internal static class ProcessTree
{
    /// <summary>All of a session, and all that a process and they have started, without this process.</summary>
    public static IReadOnlyCollection<int> Of(int session, int root)
    {
        var processes = ProcessStatStore.All().FindAll(process => !process.IsZombie);
        var tree = new HashSet<int> { root };
        for (var before = 0; before != tree.Count;)
        {
            before = tree.Count;
            foreach (var process in processes)
            {
                if (process.Session == session || tree.Contains(process.Parent)) tree.Add(process.Pid);
            }
        }

        tree.IntersectWith(processes.Select(process => process.Pid));
        tree.Remove(Environment.ProcessId);
        return tree;
    }
}
