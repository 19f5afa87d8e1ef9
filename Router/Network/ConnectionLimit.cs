using System.Net;

namespace MesosOrleans.Router.Network;

/// <summary>
/// Bounds the connections of one port. Beyond the limit there is a reserve for clients that hold only a few, so that one client cannot
/// shut out all the others.
/// </summary>
internal sealed class ConnectionLimit(int limit)
{
    /// <summary>The reserve is a quarter of the limit, and one client gets at most a sixteenth of that.</summary>
    private readonly int _reserve = Math.Max(1, limit / 4), _perClient = Math.Max(1, limit / 64);

    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, int> _openByClient = [];
    private int _open;

    /// <summary>A caller that gets true must call <see cref="Leave"/>.</summary>
    public bool TryEnter(IPAddress client)
    {
        lock (_gate)
        {
            var own = _openByClient.GetValueOrDefault(client);
            var fitsReserve = _open - limit < _reserve && own < _perClient;
            if (_open >= limit && !fitsReserve) return false;

            _open++;
            _openByClient[client] = own + 1;
            return true;
        }
    }

    public void Leave(IPAddress client)
    {
        lock (_gate)
        {
            _open--;
            _openByClient[client]--;
            if (_openByClient[client] == 0) _openByClient.Remove(client);
        }
    }
}
