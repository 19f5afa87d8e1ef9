using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Npgsql;

namespace MesosOrleans.Storage;

/// <summary>
/// Presents a <see cref="PostgresDatabase"/> as ADO.NET, for Orleans's providers. Each command is one call that reads its whole result,
/// so the caller's cancellation tokens and synchronous reads and disposals never reach Npgsql. A command holds one statement and runs
/// asynchronously. A failure of the database is a <see cref="DbException"/>.
/// </summary>
public sealed class BufferedDataSource(PostgresDatabase database) : DbDataSource
{
    public override string ConnectionString => "";

    // Orleans creates one connection only to learn the driver from its type. That connection has no address and cannot be opened.
    protected override DbConnection CreateDbConnection() => new NpgsqlConnection();

    protected override ValueTask<DbConnection> OpenDbConnectionAsync(CancellationToken cancellationToken = default) =>
        new(new BufferedConnection(database));

    protected override DbCommand CreateDbCommand(string? commandText = null) => new BufferedCommand(database) { CommandText = commandText };

    private sealed class BufferedConnection(PostgresDatabase database) : DbConnection
    {
        private ConnectionState _state = ConnectionState.Open;

        [AllowNull]
        public override string ConnectionString { get; set; } = "";

        public override string Database => database.Description;

        public override string DataSource => database.Description;

        public override string ServerVersion => throw new NotSupportedException();

        public override ConnectionState State => _state;

        public override void Open() => _state = ConnectionState.Open;

        public override void Close() => _state = ConnectionState.Closed;

        public override void ChangeDatabase(string databaseName) => throw new NotSupportedException();

        protected override DbTransaction BeginDbTransaction(IsolationLevel isolationLevel) =>
            throw new NotSupportedException("Use PostgresDatabase.InTransaction.");

        protected override DbCommand CreateDbCommand() => new BufferedCommand(database) { Connection = this };
    }

    private sealed class BufferedCommand(PostgresDatabase database) : DbCommand
    {
        [AllowNull]
        public override string CommandText { get; set; } = "";

        public override int CommandTimeout { get => 0; set => throw new NotSupportedException("The database sets the timeout."); }

        public override CommandType CommandType { get; set; } = CommandType.Text;

        public override bool DesignTimeVisible { get; set; }

        public override UpdateRowSource UpdatedRowSource { get; set; }

        protected override DbConnection? DbConnection { get; set; }

        protected override DbTransaction? DbTransaction { get; set; }

        protected override DbParameterCollection DbParameterCollection { get; } = new NpgsqlBatchCommand().Parameters;

        public override void Cancel()
        {
            // A statement ends at its deadline. A cancellation token ends the wait for it.
        }

        public override void Prepare() => throw new NotSupportedException();

        public override int ExecuteNonQuery() => throw new NotSupportedException();

        public override object ExecuteScalar() => throw new NotSupportedException();

        public override Task<int> ExecuteNonQueryAsync(CancellationToken cancellationToken) =>
            Run(command => command.ExecuteNonQueryAsync(CancellationToken.None), cancellationToken);

        public override Task<object?> ExecuteScalarAsync(CancellationToken cancellationToken) =>
            Run(command => command.ExecuteScalarAsync(CancellationToken.None), cancellationToken);

        protected override DbParameter CreateDbParameter() => new NpgsqlParameter();

        protected override DbDataReader ExecuteDbDataReader(CommandBehavior behavior) => throw new NotSupportedException();

        protected override Task<DbDataReader> ExecuteDbDataReaderAsync(CommandBehavior behavior, CancellationToken cancellationToken) =>
            Run(ReadAll, cancellationToken);

        private static async Task<DbDataReader> ReadAll(NpgsqlCommand command)
        {
            await using var reader = await command.ExecuteReaderAsync();
            var table = new DataTable();
            // A column of type DateTime would lose the kind of its values.
            for (var column = 0; column < reader.FieldCount; column++)
                table.Columns.Add(table.Columns.Contains(reader.GetName(column)) ? null : reader.GetName(column), typeof(object));
            var values = new object[reader.FieldCount];
            while (await reader.ReadAsync())
            {
                reader.GetValues(values);
                table.Rows.Add(values);
            }

            return table.CreateDataReader();
        }

        private async Task<T> Run<T>(Func<NpgsqlCommand, Task<T>> execute, CancellationToken cancel)
        {
            var parameters = Parameters.Cast<NpgsqlParameter>().Select(parameter => parameter.Clone()).ToArray();
            try
            {
                return await database.Use(async connection =>
                {
                    await using var command = new NpgsqlCommand(CommandText, connection) { CommandType = CommandType };
                    command.Parameters.AddRange(parameters);
                    return await execute(command);
                }, cancel);
            }
            catch (Exception e) when (e is not DbException && PostgresErrors.IsFailure(e))
            {
                throw new NpgsqlException(e.Message, e);
            }
        }
    }
}
