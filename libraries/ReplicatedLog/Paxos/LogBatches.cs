namespace MesosOrleans.Log;

/// <summary>Bounds the bytes of one call to a replica. A call that cannot end within its timeout would fail at every attempt.</summary>
internal static class LogBatches
{
    public const int MaxBytes = 4 << 20;

    /// <summary>Splits the actions of consecutive positions. An action that is larger than the limit gets a batch of its own.</summary>
    public static IEnumerable<(long First, List<LogAction> Actions)> Split(long first, IEnumerable<LogAction> actions, int maxCount)
    {
        var (batch, bytes) = (new List<LogAction>(), 0L);
        foreach (var action in actions)
        {
            var size = action.Bytes?.Length ?? 0;
            if (batch.Count == maxCount || (batch.Count > 0 && bytes + size > MaxBytes))
            {
                yield return (first, batch);
                (first, batch, bytes) = (first + batch.Count, [], 0);
            }

            batch.Add(action);
            bytes += size;
        }

        if (batch.Count > 0)
            yield return (first, batch);
    }
}
