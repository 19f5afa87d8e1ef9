using System.Buffers;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>The files of <see cref="TaskJournal"/>: added to once for each group, and written anew without what is history when they have doubled. Not safe for several threads.</summary>
internal sealed class TaskJournalStore
{
    /// <summary>A journal of up to so many bytes is left as it is: about a thousand short tasks.</summary>
    public const int CompactedFrom = 1 << 20;

    private readonly Dictionary<string, ArrayBufferWriter<byte>> _unwritten = [];
    private readonly Dictionary<string, long> _limits = [];

    /// <summary>Notes an entry for the next <see cref="Write"/>.</summary>
    /// <param name="path">The journal.</param>
    /// <param name="task">Whose it is.</param>
    /// <param name="record">See <see cref="TaskJournal.Add"/>.</param>
    public void Add(string path, TaskId task, ReadOnlySpan<byte> record)
    {
        if (!_unwritten.TryGetValue(path, out var entries))
        {
            _unwritten.Add(path, entries = new ArrayBufferWriter<byte>());
        }

        TaskJournal.Add(entries, task, record);
    }

    /// <summary>Returns false if the disk is full and some entries wait for the next call.</summary>
    /// <param name="mayCreate">False: only journals that exist are written, because the other runs may have no directory yet.</param>
    /// <exception cref="IOException">A journal cannot be written for another reason, or is not as it was written.</exception>
    public bool Write(bool mayCreate)
    {
        foreach (var (path, entries) in _unwritten)
        {
            var length = 0L;
            if ((mayCreate || File.Exists(path))
                && DiskSpace.TryWrite(() => length = FileWriter.Append(path, entries.WrittenSpan)))
            {
                _unwritten.Remove(path);
            }

            if (length > _limits.GetValueOrDefault(path, CompactedFrom) && !DiskSpace.TryWrite(() => Compact(path)))
            {
                _limits[path] = length + CompactedFrom;
            }
        }

        return _unwritten.Count == 0;
    }

    /// <summary>Whatever lies below a directory is gone.</summary>
    public void Forget(string below)
    {
        foreach (var path in _unwritten.Keys.Concat(_limits.Keys).Where(path => path.StartsWith(below, StringComparison.Ordinal)).ToArray())
        {
            _unwritten.Remove(path);
            _limits.Remove(path);
        }
    }

    private void Compact(string path)
    {
        try
        {
            var kept = TaskJournal.Compacted(File.ReadAllBytes(path));
            CheckpointFileStore.Replace(path, kept);
            _limits[path] = Math.Max(2L * kept.Length, CompactedFrom);
        }
        catch (InvalidDataException e)
        {
            throw new IOException($"{path} is damaged: {e.Message}", e);
        }
    }
}
