using System.Globalization;

namespace MesosOrleans.CommandExecutor;

/// <summary>Which processes belong to a command.</summary>
internal static class ProcessTree
{
    /// <summary>All of a session, and all that a process and they have started, without this process.</summary>
    public static IReadOnlyCollection<int> Of(int session, int root)
    {
        var processes = new List<(int Pid, int Parent, int Session)>();
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out var pid) && Read(pid) is { } read) processes.Add((pid, read.Parent, read.Session));
        }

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

    /// <summary>Null if it has ended, or is only waiting for its parent to hear so.</summary>
    private static (int Parent, int Session)? Read(int pid)
    {
        try
        {
            var text = File.ReadAllText($"/proc/{pid}/stat");
            var words = text[(text.LastIndexOf(')') + 2)..].Split(' ');
            return words[0] == "Z" ? null : (int.Parse(words[1], CultureInfo.InvariantCulture), int.Parse(words[3], CultureInfo.InvariantCulture));
        }
        catch (IOException)
        {
            return null;
        }
    }
}
