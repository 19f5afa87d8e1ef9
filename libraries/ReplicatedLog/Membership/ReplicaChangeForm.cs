namespace MesosOrleans.Log;

/// <summary>The changes that a replica sees most, which a store may write in a shorter way.</summary>
public enum ReplicaChangeForm
{
    /// <summary>Whatever it is.</summary>
    Any,

    /// <summary>New records behind the end, consecutive and accepted under one proposal; of the metadata at most Known changes besides.</summary>
    Appends,

    /// <summary>
    /// Records that stand there are marked as learned, and nothing else; not durable. Or new, learned records, durable; of the metadata at most End and Known change.
    /// </summary>
    Learns,
}

/// <summary>Tells them apart.</summary>
public static class ReplicaChangeForms
{
    public static ReplicaChangeForm Of(ReplicaState was, ReplicaChange change)
    {
        var quiet = change.Metadata.SameAs(was.Metadata) && change.Metadata.Ensemble == was.Metadata.Ensemble && !change.Clears && change.Rows.Length > 0
            && change.Rows.Length == was.Rows.Length;
        if (quiet && change.Durable && was.First > was.Metadata.End && change.Rows.All(row => Fresh(was, row)))
            return ReplicaChangeForm.Appends;

        if (!quiet || !change.Rows.All(row => row.Learned))
            return ReplicaChangeForm.Any;
        var learns = change.Durable ? change.Rows.All(row => was[row.Position] is null)
            : change.Metadata.End <= was.Metadata.End && !change.WritesKnown(was) && change.Rows.All(row => Marked(was, row));
        return learns ? ReplicaChangeForm.Learns : ReplicaChangeForm.Any;
    }

    private static bool Fresh(ReplicaState was, PositionRow row) =>
        was[row.Position] is null && row.Performed == row.Promised && row is { Action: not null, Learned: false };

    private static bool Marked(ReplicaState was, PositionRow row) => was[row.Position] is { } old && Equals(old.Action, row.Action);
}
