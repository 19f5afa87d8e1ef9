using Npgsql;

namespace MesosOrleans.Storage;

/// <summary>One use of a connection. Its caller can stop waiting at any time; work that has not begun by then never begins.</summary>
internal sealed class PostgresCall<T>(Func<NpgsqlConnection, Task<T>> work, TimeSpan timeout)
{
    private volatile bool _abandoned;

    public Func<NpgsqlConnection, Task<T>> Work => work;

    public TimeSpan Timeout => timeout;

    public bool NeedsTransaction { get; init; }

    public bool KeepsConnection { get; init; }

    public void Abandon() => _abandoned = true;

    public void ThrowIfAbandoned()
    {
        if (_abandoned)
            throw new OperationCanceledException();
    }
}
