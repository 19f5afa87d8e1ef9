using Microsoft.Extensions.Logging;

namespace MesosOrleans.Hosting;

/// <summary>
/// Keeps the warnings of one source from taking the processor of a process that is behind already: each call that is late brings several, and writing one with its stack costs more than the call.
/// Only warnings of Orleans and those with an exception are left out, so never what was decided about a slave, a framework or a principal. Safe for several threads.
/// </summary>
/// <param name="category">The source.</param>
/// <param name="time">Lets more through.</param>
internal sealed class LogFlood(string category, TimeProvider time)
{
    /// <summary>So many of one kind are written at once, and then <see cref="PerSecond"/>.</summary>
    public const int Burst = 500;

    /// <summary>Of one kind, while they keep coming.</summary>
    public const int PerSecond = 10;

    private readonly bool _isOfOrleans = category.StartsWith("Orleans", StringComparison.Ordinal);
    private readonly Dictionary<int, (TokenBucket Allowance, long LeftOut)> _kinds = [];

    /// <summary>Null: the line is left out. Else how many of its kind were since the last one.</summary>
    public long? Admit(LogLevel level, EventId kind, Exception? exception)
    {
        if (level != LogLevel.Warning || (exception is null && !_isOfOrleans))
        {
            return 0;
        }

        lock (_kinds)
        {
            var (allowance, leftOut) = _kinds.TryGetValue(kind.Id, out var known) ? known : (new TokenBucket(Burst, PerSecond, time), 0);
            if (allowance.IsSpent)
            {
                _kinds[kind.Id] = (allowance, leftOut + 1);
                return null;
            }

            allowance.Spend(1);
            _kinds[kind.Id] = (allowance, 0);
            return leftOut;
        }
    }
}
