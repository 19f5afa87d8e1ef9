using System.Collections.Immutable;
using MesosOrleans.Registrar;
using MesosOrleans.Services;

namespace MesosOrleans.Silo.Services;

/// <summary>
/// Makes a write atomic that is too large for one entry of the log, as when the first turn after a restore marks every job. The parts are
/// stored in a journal first, and then applied in order. The write counts from the moment that the last part is in the journal: the next
/// scheduler finishes a journal that has this part, and drops any other.
/// </summary>
/// <param name="records">The scheduler's records.</param>
/// <param name="commit">Stores what is staged, or throws.</param>
internal sealed class WriteJournal(FencedRecords<string> records, Func<Task> commit)
{
    /// <summary>By the part's number, and <see cref="LastKey"/>.</summary>
    public static readonly RecordKind<RegistryRecord[]> Kind = new("service-journal");

    /// <summary>Sorts after the numbers.</summary>
    private const string LastKey = "last";

    public async Task Write(ImmutableArray<RegistryRecord> writes)
    {
        // A backup can have a journal. Finishing that one must not delete the mark that the backup's restore has set.
        var isMark = writes.ToLookup(write => write.Kind == ServiceRecords.Restored.Name);
        var parts = RecordSizes.Split(isMark[false], RecordSizes.MaxBatch);
        Dictionary<string, RegistryRecord[]> journal = [];
        foreach (var part in parts)
        {
            var key = journal.Count == parts.Count - 1 ? LastKey : $"{journal.Count:D6}";
            journal[key] = [.. part];
            records.Put(Kind, key, journal[key]);
            if (key == LastKey) Stage(isMark[true]);

            await commit();
        }

        await Finish(journal);
    }

    public async Task Finish(IReadOnlyDictionary<string, RegistryRecord[]> journal)
    {
        var isWhole = journal.ContainsKey(LastKey);
        foreach (var (key, part) in journal.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (isWhole) Stage(part);

            records.Delete(Kind, key);
            await commit();
        }
    }

    private void Stage(IEnumerable<RegistryRecord> writes)
    {
        foreach (var write in writes)
        {
            records.Stage(write.Kind, write.Key, write.Value);
        }
    }
}
