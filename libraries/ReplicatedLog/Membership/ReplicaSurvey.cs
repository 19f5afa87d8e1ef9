namespace MesosOrleans.Log;

/// <summary>What the replicas showed in one round of questions, and what follows from it for a <see cref="QuorumRepair"/>.</summary>
/// <param name="Ensemble">The newest version that a replica knows.</param>
/// <param name="Shown">The answers by replica name; null if the replica did not answer.</param>
/// <param name="Evidence">What the replicas and the witness had seen of each replica.</param>
internal sealed record ReplicaSurvey(Ensemble Ensemble, IReadOnlyDictionary<string, ReplicaMetadata?> Shown, Sightings Evidence)
{
    /// <summary>The members that vote or are suspended.</summary>
    public IEnumerable<string> Holders => Ensemble.Members.Where(name => Shown.GetValueOrDefault(name) is { HasVoterState: true });

    /// <summary>The holders that show everything that was seen of them.</summary>
    public IEnumerable<string> Intact => Holders.Where(name => !Evidence.Outdate(name, Shown[name]!));

    public IEnumerable<string> Unreachable => Ensemble.Members.Where(name => Shown.GetValueOrDefault(name) is null);

    /// <summary>Whether no election can succeed, and replicas that moved or went back in time are a reason.</summary>
    public bool NeedsRepair => Intact.Count(name => !Shown[name]!.IsSuspended) < Math.Min(Ensemble.Quorum, Holders.Count());

    /// <summary>The replicas that hold the log under a name that is new to them and to the ensemble.</summary>
    public IEnumerable<string> Renamed => Shown.Keys.Except(Ensemble.Members)
        .Where(name => Shown[name] is { HasVoterState: true } shown && !IsAlias(shown)
            && !shown.Ensemble.Members.Contains(name) && !shown.Ensemble.Former.Contains(name));

    public static ReplicaSurvey Of(
        Ensemble ensemble, IReadOnlyDictionary<string, ReplicaMetadata?> shown, IReadOnlyDictionary<Guid, Sightings> witnessed) =>
        new(ensemble, shown, shown.Values.Where(metadata => metadata?.Ensemble.Log == ensemble.Log)
            .Aggregate(witnessed.GetValueOrDefault(ensemble.Log, Sightings.None), (seen, metadata) => seen.Merge(metadata!.Known)));

    /// <summary>
    /// The ensemble that an operator accepts: the configured replicas, if copies at new addresses replace members one for one.
    /// </summary>
    /// <exception cref="EnsembleChangeException">A replaced member still answers.</exception>
    public Ensemble Readdress(IReadOnlyList<string> configured)
    {
        if (!Renamed.Any() || configured.Count != Ensemble.Members.Length)
            return Ensemble;
        if (Holders.Except(configured).FirstOrDefault() is { } original)
        {
            throw new EnsembleChangeException($"{original} still holds the log, so {string.Join(", ", Renamed)} cannot replace it. "
                + "Stop or drop the original database first, or name the log's current replicas.");
        }

        return Ensemble.First(Ensemble.Log, configured, Ensemble.Quorum) with { Version = Ensemble.Version + 1 };
    }

    // A connection string with several hosts reaches one member under several names.
    private bool IsAlias(ReplicaMetadata shown) =>
        Holders.Any(member => (Shown[member]!.Incarnation, Shown[member]!.Status) == (shown.Incarnation, shown.Status));
}
