using System.Collections.Immutable;

namespace MesosOrleans.Log;

/// <summary>The union of several copies of a log: one action for each position from <paramref name="Begin"/> on.</summary>
internal sealed record MergedLog(long Begin, ImmutableArray<LogAction> Actions)
{
    /// <summary>Takes the learned action at each position, or else the action of the highest proposal, as an election does.</summary>
    /// <param name="begin">The highest begin among the copies.</param>
    /// <param name="rows">The rows of all copies.</param>
    /// <exception cref="LogDivergedException">The copies contradict each other, or they all lack an entry in the middle.</exception>
    public static MergedLog Of(long begin, IEnumerable<PositionRow> rows)
    {
        var merged = rows.Where(row => row.Action is not null).GroupBy(row => row.Position).ToDictionary(same => same.Key, Pick);
        begin = merged.Values.OfType<LogAction.Truncate>().Select(truncate => truncate.To).Append(begin).Max();
        var end = merged.Keys.Append(begin - 1).Max();
        var actions = ImmutableArray.CreateBuilder<LogAction>();
        for (var position = begin; position <= end; position++)
        {
            // A coordinator writes in order, so a gap is a chosen entry that was lost. The entries behind it may depend on it.
            actions.Add(merged.GetValueOrDefault(position) ?? throw new LogDivergedException(
                $"No replica holds position {position} of the log, although later positions exist. Restore a newer backup of another "
                + "replica, or empty the database of the replica that has the gap ('mesos log read --replica'); "
                + "then run 'mesos log accept'."));
        }

        return new MergedLog(begin, actions.ToImmutable());
    }

    private static LogAction Pick(IGrouping<long, PositionRow> rows)
    {
        var best = rows.MaxBy(row => (row.Learned, row.Performed))!.Action!;
        return rows.All(row => !row.Learned || row.Action!.Equals(best)) ? best : throw new LogDivergedException(
            $"The replicas have learned different entries at position {rows.Key}. Compare them with 'mesos log read --replica', "
            + "empty the database whose history you do not want, and run 'mesos log accept'.");
    }
}
