namespace MesosOrleans.Services;

/// <summary>
/// Bounds the time and the bytes that each principal uses in one phase of a turn. Every principal gets at least one step, and the rest of
/// its work waits for the next turn.
/// </summary>
internal sealed class TurnBudget(Turn turn)
{
    /// <summary>The writes of all phases must fit one entry of the log.</summary>
    public const int MaxBytes = 3 << 20;

    public static readonly TimeSpan MaxTime = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, (TimeSpan Time, long Bytes)> _spent = [];
    private long _totalBytes;

    /// <summary>Runs the step, unless the principal has used its budget.</summary>
    public bool TryRun(string? principal, Action step)
    {
        if (_spent.TryGetValue(principal ??= "", out var spent)
            && (spent.Time >= MaxTime || spent.Bytes >= MaxBytes || _totalBytes >= 2 * MaxBytes))
        {
            turn.DeferredSteps++;
            return false;
        }

        var (time, bytes) = (turn.Elapsed(), turn.Bytes);
        step();
        _spent[principal] = (spent.Time + turn.Elapsed() - time, spent.Bytes + turn.Bytes - bytes);
        _totalBytes += turn.Bytes - bytes;
        return true;
    }
}
