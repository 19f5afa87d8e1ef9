using Npgsql;

namespace MesosOrleans.Log;

/// <summary>
/// Notices that a replica has moved: its row was last used on another server, timeline, database or table. The replica is then a copy that
/// may lack its last changes, so it stops voting and keeps its data. The check is part of every transaction, because the server behind a
/// connection pooler can change while the connection stays open.
/// </summary>
internal static class PostgresReplicaPlace
{
    /// <summary>A query for the current place.</summary>
    public const string Query = """
        SELECT (SELECT system_identifier FROM pg_control_system()) || '/' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) || '/'
            || (SELECT oid FROM pg_database WHERE datname = current_database()) || '/' || 'log_replica'::regclass::oid
        """;

    // ReplicaMetadata.HasVoterState. Such a replica keeps its incarnation and change count, so that sightings can reveal a loss.
    private const string HasVoterState = "(status = 1 OR (status = 2 AND promised > 0))";

    private const string CheckText = $"""
        UPDATE log_replica SET place = ({Query}),
            status = CASE WHEN status IN (1, 2) THEN 2 ELSE 4 END,
            promised = CASE WHEN status = 1 THEN GREATEST(promised, 1) ELSE promised END,
            number = CASE WHEN {HasVoterState} THEN number ELSE 0 END,
            incarnation = CASE WHEN {HasVoterState} THEN incarnation ELSE gen_random_uuid() END
        WHERE name = $1 AND place <> ({Query})
        """;

    /// <summary>The statement that precedes the reads or commits of a batch. It returns no result set.</summary>
    public static NpgsqlBatchCommand Check(string log) =>
        new(CheckText) { Parameters = { new NpgsqlParameter<string> { TypedValue = log } } };
}
