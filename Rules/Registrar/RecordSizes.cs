using System.Collections.Immutable;

namespace MesosOrleans.Registrar;

/// <summary>Bounds the bytes of records that travel together. Orleans drops a message over 100 MB, and a replica has 2 s a call.</summary>
internal static class RecordSizes
{
    /// <summary>One write is atomic, so it is one message and one entry of the log.</summary>
    public const int MaxWrite = 32 << 20;

    /// <summary>A page of a read, or the writes that share an append.</summary>
    public const int MaxBatch = 4 << 20;

    /// <summary>A piece of a snapshot, for which other writes may have to wait.</summary>
    public const int MaxPiece = 1 << 20;

    /// <summary>The log may hold this much beyond twice the registry before it is compacted.</summary>
    public const int LogSlack = 16 << 20;

    /// <summary>Allows for a record's revision and lengths.</summary>
    private const int Overhead = 16;

    public static long Of(RegistryRecord? record) =>
        record is null ? 0 : Overhead + record.Kind.Length + record.Key.Length + (record.Value?.LongLength ?? 0);

    public static long Of(IEnumerable<RegistryRecord> records) => records.Sum(record => Of(record));

    /// <summary>Splits records in order. A record that is larger than the limit gets a part of its own.</summary>
    public static List<ImmutableArray<RegistryRecord>> Split(
        IEnumerable<RegistryRecord> records, long maxBytes, int maxCount = int.MaxValue)
    {
        List<ImmutableArray<RegistryRecord>> parts = [];
        var (part, bytes) = (ImmutableArray.CreateBuilder<RegistryRecord>(), 0L);
        foreach (var record in records)
        {
            if (part.Count == maxCount || (part.Count > 0 && bytes + Of(record) > maxBytes))
            {
                parts.Add(part.DrainToImmutable());
                bytes = 0;
            }

            part.Add(record);
            bytes += Of(record);
        }

        parts.Add(part.DrainToImmutable());
        return parts;
    }
}
