namespace MesosOrleans.Http;

/// <summary>Counts what each client has open at once (connections, requests, frameworks), and takes no more of one than so many. Safe for several threads.</summary>
/// <param name="most">Of one client.</param>
public sealed class OpenLimit(int most)
{
    private readonly Dictionary<string, int> _open = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();

    /// <summary>As many as one client may have.</summary>
    public int Most => most;

    /// <summary>One more of a client; false: it has as many as it may, and nothing was counted.</summary>
    public bool TryOpen(string client)
    {
        lock (_gate)
        {
            var open = _open.GetValueOrDefault(client);
            if (open >= most)
            {
                return false;
            }

            _open[client] = open + 1;
            return true;
        }
    }

    /// <summary>One that <see cref="TryOpen"/> has counted is no more.</summary>
    public void Close(string client)
    {
        lock (_gate)
        {
            if (--_open[client] == 0)
            {
                _open.Remove(client);
            }
        }
    }
}
