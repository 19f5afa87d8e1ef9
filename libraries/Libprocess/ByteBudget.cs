using System.Net;

namespace MesosOrleans.Libprocess;

/// <summary>Bounds the bytes that are buffered for each address and for all together. Safe for several threads.</summary>
public sealed class ByteBudget(long perAddress, long total)
{
    /// <summary>A connection buffers this much without asking, so that a spent budget does not stop ordinary traffic.</summary>
    private const int FreeBytes = 64 << 10;

    private readonly Dictionary<IPAddress, long> _held = [];
    private readonly Lock _gate = new();
    private long _sum;

    /// <summary>Records the new size of one connection's buffer. Shrinking always succeeds.</summary>
    public bool TryResize(IPAddress address, long from, long to)
    {
        var change = Math.Max(to, FreeBytes) - Math.Max(from, FreeBytes);
        if (change == 0)
        {
            return true;
        }

        lock (_gate)
        {
            var held = _held.GetValueOrDefault(address) + change;
            if (held > perAddress || _sum + change > total)
            {
                return false;
            }

            _sum += change;
            _held[address] = held;
            if (held == 0)
            {
                _held.Remove(address);
            }

            return true;
        }
    }
}
