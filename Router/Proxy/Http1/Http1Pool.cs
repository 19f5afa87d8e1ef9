namespace MesosOrleans.Router.Proxy.Http1;

/// <summary>
/// The idle connections to one copy. A server may close one after any answer without saying so, as uWSGI always does. A request that cannot
/// be repeated therefore takes one only if the copy is known to keep its connections, or if that one has stayed open for a while.
/// </summary>
internal sealed class Http1Pool
{
    /// <summary>A request fails if its server closes the idle connection at that moment, and some servers do so after a second.</summary>
    private const long MaxIdleMilliseconds = 750;

    private const long SettledMilliseconds = 400;

    /// <summary>This is well after the last moment at which a connection may be taken.</summary>
    private static readonly TimeSpan CloseAfter = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();

    /// <summary>The oldest comes first.</summary>
    private readonly List<Http1Connection> _idle = [];

    /// <summary>Whether the latest reuse of a connection got an answer.</summary>
    public bool KeepsConnections { get; set; }

    public Http1Connection? Take(bool isRepeatable, long now)
    {
        while (TakeCandidate(isRepeatable, now) is { } connection)
        {
            if (connection.IsQuiet()) return connection;

            KeepsConnections = false;
            connection.Transport.Dispose();
        }

        return null;
    }

    public void Return(Http1Connection connection, long now)
    {
        connection.BeginIdle(now);
        connection.Transport.EndAfter(CloseAfter);
        lock (_gate) _idle.Add(connection);
    }

    private Http1Connection? TakeCandidate(bool isRepeatable, long now)
    {
        lock (_gate)
        {
            // The deadline of each closes these.
            var expired = 0;
            while (expired < _idle.Count && now - _idle[expired].IdleSince > MaxIdleMilliseconds) expired++;
            _idle.RemoveRange(0, expired);
            if (_idle.Count == 0) return null;

            var takesNewest = isRepeatable || KeepsConnections;
            if (!takesNewest && now - _idle[0].IdleSince < SettledMilliseconds) return null;

            var index = takesNewest ? _idle.Count - 1 : 0;
            var connection = _idle[index];
            _idle.RemoveAt(index);
            return connection;
        }
    }
}
