using System.Globalization;
using Orleans.Serialization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace MesosOrleans.Storage;

/// <summary>
/// Grain state in a SQLite file: the embedded default, for one machine. The ETag is a number that each write raises; a write or clear
/// succeeds only over the ETag that was read, whoever else wrote meanwhile. A state that was cleared keeps its row and its number, so that
/// an old ETag does not fit again; after an hour a later clear deletes the row, as in <c>deploy/sql/cluster</c>.
/// </summary>
public sealed class SqliteGrainStorage : IGrainStorage, IAsyncDisposable
{
    private static readonly SqliteSchema Schema = new("grain storage", 0x4D475354, [
        """
        CREATE TABLE grain_state (
            name TEXT NOT NULL, grain TEXT NOT NULL, etag INTEGER NOT NULL, payload BLOB, PRIMARY KEY (name, grain)) STRICT;
        """,
        """
        ALTER TABLE grain_state ADD COLUMN modified INTEGER NOT NULL DEFAULT 0;
        CREATE INDEX grain_state_cleared ON grain_state (modified) WHERE payload IS NULL;
        CREATE TRIGGER forget_cleared_states AFTER UPDATE ON grain_state WHEN new.payload IS NULL BEGIN
            DELETE FROM grain_state WHERE rowid IN (SELECT rowid FROM grain_state WHERE payload IS NULL AND modified < new.modified - 3600 LIMIT 100);
        END;
        """])
    {
        // A write is a page or two, and a subscription waits for two writes.
        JournalPages = 64,
    };

    private readonly SqliteFileStore _file;
    private readonly Serializer _serializer;
    private readonly IActivatorProvider _activators;

    private SqliteGrainStorage(SqliteFileStore file, Serializer serializer, IActivatorProvider activators)
    {
        _file = file;
        _serializer = serializer;
        _activators = activators;
    }

    /// <exception cref="StoreException">The file is damaged, of a newer program, of another kind, or in use.</exception>
    public static SqliteGrainStorage Open(string path, Serializer serializer, IActivatorProvider activators) =>
        new(SqliteFileStore.Open(path, Schema), serializer, activators);

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var (etag, payload) = await _file.Run<(string?, byte[]?)>(_ =>
        {
            var command = _file.Prepared("SELECT etag, payload FROM grain_state WHERE name = $name AND grain = $grain",
                ("$name", stateName), ("$grain", grainId.ToString()));
            using var reader = command.ExecuteReader();
            if (!reader.Read())
                return (null, null);
            return (reader.GetInt64(0).ToString(CultureInfo.InvariantCulture), reader.IsDBNull(1) ? null : reader.GetFieldValue<byte[]>(1));
        }, isBrief: true, CancellationToken.None);

        grainState.ETag = etag;
        grainState.RecordExists = payload is not null;
        grainState.State = payload is null ? Empty<T>() : _serializer.Deserialize<T>(payload)!;
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        await Put(stateName, grainId, grainState, _serializer.SerializeToArray(grainState.State));
        grainState.RecordExists = true;
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        await Put(stateName, grainId, grainState, null);
        grainState.RecordExists = false;
        grainState.State = Empty<T>();
    }

    public ValueTask DisposeAsync() => _file.DisposeAsync();

    private T Empty<T>() => _activators.GetActivator<T>().Create();

    private async Task Put<T>(string stateName, GrainId grainId, IGrainState<T> grainState, byte[]? payload)
    {
        var expected = grainState.ETag;
        var etag = expected is null ? 1 : long.Parse(expected, CultureInfo.InvariantCulture) + 1;
        // Without RETURNING: SQLite empties its journal only after a statement that has run to its end, and one whose row is just read has not.
        var changed = await _file.Run(_ => _file.Prepared(expected is null
            ? "INSERT INTO grain_state VALUES ($name, $grain, $etag, $payload, unixepoch()) ON CONFLICT DO NOTHING"
            : "UPDATE grain_state SET etag = $etag, payload = $payload, modified = unixepoch() WHERE name = $name AND grain = $grain AND etag = $etag - 1",
            ("$name", stateName), ("$grain", grainId.ToString()), ("$payload", payload), ("$etag", etag)).ExecuteNonQuery(),
            CancellationToken.None);
        if (changed == 0)
        {
            throw new InconsistentStateException(
                $"The state {stateName} of {grainId} was written by another activation since ETag {expected ?? "(none)"} was read. Read it again.",
                "(unknown)", expected ?? "(none)");
        }

        grainState.ETag = etag.ToString(CultureInfo.InvariantCulture);
    }
}
