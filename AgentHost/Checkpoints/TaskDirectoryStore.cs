using System.Globalization;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>
/// The directories of tasks. That of a task which is over waits beside the others for the next one: file systems are slow with many files that are made and deleted (ext4 passes over every inode that was deleted in the last
/// seconds). So a run has as many as it had tasks at one time, at most. Who stops at any moment finds a task's directory whole, or none. Not safe for several threads.
/// </summary>
internal sealed class TaskDirectoryStore
{
    private const string SpareName = "spare";

    private readonly Dictionary<string, Run> _runs = [];

    /// <summary>A task begins. One that can be used for it; null if a new one is to be made.</summary>
    /// <param name="run">Directory of the run that the task belongs to.</param>
    public string? Take(string run)
    {
        var known = RunOf(run);
        known.Tasks++;
        return known.Spares.TryDequeue(out var spare) ? spare : null;
    }

    /// <summary>Writes what a task is, and puts it in its place.</summary>
    /// <param name="directory">Of the task.</param>
    /// <param name="info">What <c>task.info</c> holds.</param>
    /// <param name="spare">What <see cref="Take"/> gave.</param>
    public static void Write(string directory, byte[] info, string? spare)
    {
        if (spare is not null)
        {
            // First, so that no crash leaves the new task with the updates of the former.
            CheckpointFileStore.Empty(Path.Combine(spare, CheckpointLayout.UpdatesName));
            CheckpointFileStore.Overwrite(Path.Combine(spare, CheckpointLayout.TaskInfoName), info);
            if (CheckpointFileStore.TryMove(spare, directory))
            {
                return;
            }
        }

        Directory.CreateDirectory(directory);
        CheckpointFileStore.Replace(Path.Combine(directory, CheckpointLayout.TaskInfoName), info);
    }

    /// <summary>A task is over: nothing reads its directory any more.</summary>
    public void Retire(string run, string directory)
    {
        var known = RunOf(run);
        // The run of a command ends with its only task.
        if (known.Tasks < 2)
        {
            CheckpointFileStore.Remove(directory);
            return;
        }

        var folder = Path.Combine(run, SpareName);
        if (known.Spares.Count == 0)
        {
            Directory.CreateDirectory(folder);
        }

        var spare = Path.Combine(folder, (known.Next++).ToString(CultureInfo.InvariantCulture));
        // One that ends in the group that it began in has none.
        if (CheckpointFileStore.TryMove(directory, spare))
        {
            known.Spares.Enqueue(spare);
        }
    }

    /// <summary>Whatever lies below a directory is gone.</summary>
    public void Forget(string below)
    {
        foreach (var run in _runs.Keys.Where(run => (run + "/").StartsWith(below, StringComparison.Ordinal)).ToArray())
        {
            _runs.Remove(run);
        }
    }

    private Run RunOf(string run)
    {
        if (!_runs.TryGetValue(run, out var known))
        {
            _runs.Add(run, known = new Run());
            // Those of the process before this one.
            var folder = Path.Combine(run, SpareName);
            foreach (var spare in Directory.Exists(folder) ? Directory.GetDirectories(folder) : [])
            {
                known.Spares.Enqueue(spare);
                known.Next = Math.Max(known.Next, long.Parse(Path.GetFileName(spare), CultureInfo.InvariantCulture) + 1);
            }
        }

        return known;
    }

    private sealed class Run
    {
        public Queue<string> Spares { get; } = new();

        public long Next { get; set; }

        public int Tasks { get; set; }
    }
}
