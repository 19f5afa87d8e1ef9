using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>
/// Files of checkpoints, changed so that a reader sees the old content or the new one, whole, whenever this process is stopped. What is to outlive the machine's own end is flushed to the disk; most need not: an agent that
/// finds another boot ID recovers no tasks, whatever else it finds (rule 13.4).
/// </summary>
internal static class CheckpointFileStore
{
    // No name of an ID ends so.
    private const string GoneSuffix = "~gone";

    /// <summary>Makes a directory that nobody but the agent's own user comes into, whatever the files in it allow.</summary>
    public static void MakePrivate(string directory)
    {
        Directory.CreateDirectory(directory);
        File.SetUnixFileMode(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    /// <summary>Writes a file anew, and makes its directory if that is missing.</summary>
    public static void Replace(string path, ReadOnlySpan<byte> content, bool flushes = false)
    {
        var flush = flushes ? AtomicWrite.Flush : AtomicWrite.None;
        AtomicFile.Write(path, content, options: AtomicWrite.CreateDirectory | flush);
    }

    /// <summary>Deletes a directory with all that is in it, so that nobody sees a part of it. That it is gone already is fine.</summary>
    public static void Remove(string directory)
    {
        if (Directory.Exists(directory))
        {
            var gone = directory + GoneSuffix;
            if (Directory.Exists(gone))
            {
                Directory.Delete(gone, recursive: true);
            }

            // A full disk may have no room for the longer name.
            Directory.Delete(DiskSpace.TryWrite(() => FileWriter.Rename(directory, gone)) ? gone : directory, recursive: true);
        }
    }

    /// <summary>True for what a process that was stopped left half-way; it means nothing.</summary>
    public static bool IsRemnant(string path) =>
        path.EndsWith(AtomicFile.DraftSuffix, StringComparison.Ordinal) || path.EndsWith(GoneSuffix, StringComparison.Ordinal);
}
