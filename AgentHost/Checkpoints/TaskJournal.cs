using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>
/// What happened to the tasks of one run, in order, so that a group of changes is one write however many tasks it concerns. Each entry is a frame that holds the length of a task's ID (little endian, 4 bytes), the ID,
/// and the frame of the task, of an update or of an acknowledgement; or no frame, if the task is history. So what is over is found without decoding a message.
/// </summary>
internal static class TaskJournal
{
    /// <summary>Adds an entry.</summary>
    /// <param name="journal">Gets it.</param>
    /// <param name="task">Whose it is.</param>
    /// <param name="record">A frame; empty: the task is history.</param>
    public static void Add(IBufferWriter<byte> journal, TaskId task, ReadOnlySpan<byte> record)
    {
        var idLength = Encoding.UTF8.GetByteCount(task.Value);
        var length = CheckpointFrame.HeaderLength + sizeof(int) + idLength + record.Length;
        var entry = journal.GetSpan(length)[..length];
        var payload = entry[CheckpointFrame.HeaderLength..];
        BinaryPrimitives.WriteInt32LittleEndian(payload, idLength);
        Encoding.UTF8.GetBytes(task.Value, payload[sizeof(int)..]);
        record.CopyTo(payload[(sizeof(int) + idLength)..]);
        CheckpointFrame.Seal(CheckpointKind.JournalEntry, entry);
        journal.Advance(length);
    }

    /// <summary>The entries of a journal, as far as they are whole.</summary>
    public static CheckpointFrames Entries(ReadOnlyMemory<byte> journal) => CheckpointFrames.Of(journal, static frame =>
        frame.Kind == CheckpointKind.JournalEntry && BinaryPrimitives.TryReadUInt32LittleEndian(frame.Payload.Span, out var idLength) && idLength <= frame.Payload.Length - sizeof(int));

    /// <summary>The tasks that are not history, in the order in which they came, each with the frames of its records.</summary>
    /// <param name="entries">What <see cref="Entries"/> gave.</param>
    public static IEnumerable<(TaskId Task, List<ReadOnlyMemory<byte>> Records)> Tasks(CheckpointFrames entries)
    {
        var tasks = new Dictionary<string, (int Place, List<ReadOnlyMemory<byte>> Records)>();
        for (var place = 0; place < entries.Frames.Length; place++)
        {
            var payload = entries.Frames[place].Payload;
            var idLength = BinaryPrimitives.ReadInt32LittleEndian(payload.Span);
            var (id, record) = (Encoding.UTF8.GetString(payload.Span.Slice(sizeof(int), idLength)), payload[(sizeof(int) + idLength)..]);
            if (record.IsEmpty)
            {
                tasks.Remove(id);
            }
            else if (tasks.TryGetValue(id, out var known))
            {
                known.Records.Add(record);
            }
            else
            {
                tasks.Add(id, (place, [record]));
            }
        }

        return tasks.OrderBy(task => task.Value.Place).Select(task => (new TaskId(task.Key), task.Value.Records));
    }

    /// <summary>The journal without the tasks that are history.</summary>
    /// <exception cref="InvalidDataException">It is not whole.</exception>
    public static ReadOnlySpan<byte> Compacted(ReadOnlyMemory<byte> journal)
    {
        var entries = Entries(journal);
        if (entries.Length < journal.Length)
        {
            throw new InvalidDataException($"from byte {entries.Length} on: {entries.Error ?? "its end is missing"}");
        }

        var kept = new ArrayBufferWriter<byte>();
        foreach (var (task, records) in Tasks(entries))
        {
            foreach (var record in records)
            {
                Add(kept, task, record.Span);
            }
        }

        return kept.WrittenSpan;
    }
}
