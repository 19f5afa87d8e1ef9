using System.Net;

namespace MesosOrleans.Libprocess;

/// <summary>Limits the warnings about dropped messages, which peers repeat. Safe for several threads.</summary>
internal sealed class DropWarnings
{
    private const int MaxPerAddress = 50, MaxTotal = 1000;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly HashSet<(IPAddress, string)> _warned = [];
    private readonly Dictionary<IPAddress, int> _counts = [];
    private DateTimeOffset _since;

    /// <summary>Returns true if the warning is to be logged.</summary>
    public bool TryAdd(IPAddress source, string reason, DateTimeOffset now)
    {
        lock (_warned)
        {
            if (now - _since > Interval)
            {
                _since = now;
                _warned.Clear();
                _counts.Clear();
            }

            var count = _counts.GetValueOrDefault(source);
            if (count >= MaxPerAddress || _warned.Count >= MaxTotal || !_warned.Add((source, reason)))
            {
                return false;
            }

            _counts[source] = count + 1;
            return true;
        }
    }
}
