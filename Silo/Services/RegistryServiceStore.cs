using System.Collections.Immutable;
using MesosOrleans.Registrar;
using MesosOrleans.Services;
using Orleans.Serialization;

namespace MesosOrleans.Silo.Services;

/// <summary>
/// Keeps one scheduler's records in the registry. Every write also replaces the writer record with this store's random name, which fences
/// earlier schedulers and shows whether a write without an answer took effect.
/// </summary>
internal sealed class RegistryServiceStore(
    RegistryRecordsClient registry, Serializer serializer, IEnumerable<string> kinds, TimeProvider time) : IServiceStore
{
    public const string WriterKind = "service-writer";

    /// <summary>A large write may itself be what makes the registrar time out, so it is not repeated for ever.</summary>
    private const int MaxLargeAttempts = 3;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    private readonly byte[] _name = serializer.SerializeToArray(Guid.NewGuid().ToString());
    private Dictionary<(string Kind, string Key), long> _revisions = [];

    public async Task<IStoredRecords> Load(CancellationToken cancel)
    {
        var table = await Read([.. kinds.Append(WriterKind).Select(kind => (kind, (string?)null))]);
        _revisions = table.All.ToDictionary(record => (record.Kind, record.Key), record => record.Revision);
        if (table.Count > 0)
        {
            await Write(ImmutableDictionary<(string, string), object?>.Empty, cancel);
        }

        return new Records(table, serializer);
    }

    public async Task Write(IReadOnlyDictionary<(string Kind, string Key), object?> writes, CancellationToken cancel)
    {
        ImmutableArray<RegistryRecord> records =
        [
            Next((WriterKind, ""), _name),
            .. writes.Select(write => Next(write.Key, write.Value is null ? null : serializer.SerializeToArray(write.Value))),
        ];
        var bytes = RecordSizes.Of(records);
        if (bytes > RecordSizes.MaxWrite)
        {
            throw new ServicesUnavailableException($"Nothing was stored, because the changes have {bytes >> 20} MiB and the registry takes "
                + $"{RecordSizes.MaxWrite >> 20} MiB at once. Make fewer or smaller changes at a time.");
        }

        for (var attempt = 1; await TryWrite(records) is not true and var outcome; attempt++)
        {
            if (outcome == false)
            {
                throw new ServicesUnavailableException("The service scheduler has moved to another silo. Try again.");
            }

            if (bytes > RecordSizes.MaxBatch && attempt == MaxLargeAttempts)
            {
                throw new ServicesUnavailableException($"The registry has not confirmed changes of {bytes >> 20} MiB. "
                    + "Check whether they took effect, and make fewer or smaller changes at a time.");
            }

            await Task.Delay(RetryPause, time, cancel);
        }

        foreach (var record in records)
        {
            _revisions.Remove((record.Kind, record.Key));
            if (record.Value is not null)
            {
                _revisions[(record.Kind, record.Key)] = record.Revision;
            }
        }
    }

    public async Task<bool> IsCurrent() => await ReadWriter() is not { } writer || IsOwn(writer);

    /// <summary>Null if the outcome is unknown.</summary>
    private async Task<bool?> TryWrite(ImmutableArray<RegistryRecord> records)
    {
        try
        {
            return await registry.Write(records)
                || (await ReadWriter() is { } writer && IsOwn(writer) && writer.Revision == records[0].Revision);
        }
        catch (Exception)
        {
            // The waker already logs that the registrar does not answer.
            return null;
        }
    }

    private bool IsOwn(RegistryRecord writer) => writer.Value.AsSpan().SequenceEqual(_name);

    private RegistryRecord Next((string Kind, string Key) id, byte[]? value) =>
        new(id.Kind, id.Key, _revisions.GetValueOrDefault(id) + 1, value);

    private async Task<RegistryRecord?> ReadWriter() => (await Read([(WriterKind, "")])).Find(WriterKind);

    private async Task<RecordTable> Read(ImmutableArray<(string, string?)> selection)
    {
        try
        {
            return await registry.Read(selection) ?? throw new NotSupportedException("a silo of version 0.1.0 leads. Upgrade all silos.");
        }
        catch (Exception e)
        {
            throw new ServicesUnavailableException($"The services cannot be read from the registry: {e.Message}");
        }
    }

    private sealed class Records(RecordTable table, Serializer serializer) : IStoredRecords
    {
        public IReadOnlyDictionary<string, T> All<T>(StoredKind<T> kind) =>
            table.OfKind(kind.Name).ToDictionary(record => record.Key, record => (T)serializer.Deserialize<object>(record.Value!)!);
    }
}
