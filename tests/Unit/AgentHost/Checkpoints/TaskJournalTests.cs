using System.Buffers;
using CsCheck;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Checkpoints;

public sealed class TaskJournalTests
{
    private static readonly string[] Names = ["a", "ab", "ü/☃", ""];

    /// <summary>A record without bytes ends its task.</summary>
    private static readonly Gen<(string Task, byte[] Record)[]> Histories = Gen.Select(Gen.Int[0, Names.Length - 1].Select(i => Names[i]), Gen.Byte.Array[0, 3]).Array[0, 30];

    [Fact]
    public void Wherever_its_writer_was_stopped_it_tells_what_the_whole_entries_say() => Gen.Select(Histories, Gen.Double.Unit).Sample((history, part) =>
    {
        var journal = Written(history);
        var cut = (int)(part * (journal.Length + 1));
        var whole = Enumerable.Range(0, history.Length + 1).Last(count => Written(history[..count]).Length <= cut);

        Assert.Equal(Expected(history[..whole]), Told(journal[..cut]));
    });

    [Fact]
    public void Compacted_it_tells_the_same_and_holds_nothing_else() => Histories.Sample(history =>
    {
        var compacted = TaskJournal.Compacted(Written(history)).ToArray();

        Assert.Equal(Expected(history), Told(compacted));
        Assert.Equal(Expected(history).Count, TaskJournal.Entries(compacted).Frames.Length);
    });

    [Theory, InlineData("01"), InlineData("0200000061"), InlineData("FFFFFFFF61")]
    public void An_entry_that_names_no_task_is_an_error(string payload) =>
        Assert.NotNull(TaskJournal.Entries(CheckpointFrame.Of(CheckpointKind.JournalEntry, Convert.FromHexString(payload))).Error);

    private static byte[] Written((string Task, byte[] Record)[] history)
    {
        var journal = new ArrayBufferWriter<byte>();
        foreach (var (task, record) in history)
        {
            TaskJournal.Add(journal, new TaskId(task), record);
        }

        return journal.WrittenSpan.ToArray();
    }

    private static List<(string, string)> Expected((string Task, byte[] Record)[] history) =>
    [
        .. history.Where((entry, place) => !history[place..].Any(later => later.Task == entry.Task && later.Record.Length == 0))
            .GroupBy(entry => entry.Task).SelectMany(task => task).Select(entry => (entry.Task, Convert.ToHexString(entry.Record))),
    ];

    private static List<(string, string)> Told(byte[] journal) =>
        [.. TaskJournal.Tasks(TaskJournal.Entries(journal)).SelectMany(task => task.Records.Select(record => (task.Task.Value, Convert.ToHexString(record.Span))))];
}
