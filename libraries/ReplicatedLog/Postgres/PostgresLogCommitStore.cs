using Npgsql;

namespace MesosOrleans.Log;

/// <summary>A commit that somebody waits for, and the one statement that makes it.</summary>
internal sealed class PostgresLogCommitStore(ReplicaState was, ReplicaChange change)
{
    private readonly TaskCompletionSource<CommitResult> _outcome = new();

    public ReplicaState Was => was;

    public ReplicaChange Change => change;

    public ReplicaChangeForm Form { get; } = ReplicaChangeForms.Of(was, change);

    /// <summary>Ends with the transaction.</summary>
    public Task<CommitResult> Outcome => _outcome.Task;

    /// <summary>The transaction is over.</summary>
    public void End(CommitResult result) => _outcome.TrySetResult(result);

    /// <summary>It is not known whether it was applied.</summary>
    public void Fail(Exception exception) => _outcome.TrySetException(exception);

    /// <param name="statements">Writes it.</param>
    /// <param name="synced">Whether the transaction that it is a part of is to be on disk when it is answered.</param>
    public NpgsqlBatchCommand Statement(PostgresLogStatementStore statements, bool synced) =>
        Form == ReplicaChangeForm.Appends ? statements.Append(was, change) : statements.Of(was, change, synced);

    /// <summary>Null: it was not applied, and how the replica stands is still to be asked.</summary>
    public async Task<CommitResult?> Read(NpgsqlDataReader reader, PostgresLogRowsStore rows, CancellationToken cancellation)
    {
        if (Form != ReplicaChangeForm.Appends)
        {
            // Of what was applied, only the metadata is answered: the rows were as they were decided upon.
            var result = await rows.Read(reader, was.First, was.Rows.Length, was.Metadata, cancellation);
            return result.Applied ? Applied(result.State.Metadata) : result;
        }

        if (!await reader.ReadAsync(cancellation))
            return null;

        var known = reader.IsDBNull(1) ? was.Metadata.Known : rows.ReadSightings(reader.GetString(1));
        return Applied(was.Metadata with { Changes = reader.GetInt64(0) - 1, Known = known });
    }

    private CommitResult Applied(ReplicaMetadata before) => new(true, change.Over(was, was with { Metadata = before }));
}
