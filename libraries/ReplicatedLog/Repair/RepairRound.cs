namespace MesosOrleans.Log;

/// <summary>
/// One round of Paxos over the whole log that needs the answer of every participant, suspended or voting. All participants promise, accept
/// and learn the union of their copies, and then vote in a new incarnation. So an entry survives if any one participant has it.
///
/// No suspended replica votes before all participants hold the union. A round that is interrupted or outbid can therefore be run again.
/// </summary>
/// <param name="ensemble">The version that all participants know.</param>
/// <param name="participants">At least a quorum, each with the state in which it was surveyed.</param>
/// <param name="proposal">Higher than every promise and incarnation number, including those that were lost.</param>
internal sealed class RepairRound(
    Ensemble ensemble, IReadOnlyList<(ILogReplica Replica, ReplicaMetadata Shown)> participants, long proposal)
{
    // Positions in one request. Entries can be large pieces of a snapshot.
    private const int BatchSize = 64;

    private readonly ReplicaMetadata[] _shown = [.. participants.Select(participant => participant.Shown)];

    /// <exception cref="NoQuorumException">A participant changed during the round.</exception>
    public async Task Run(Func<Guid> draw, CancellationToken cancellation)
    {
        await AskAll(new PromiseRequest(ensemble.Id, proposal, null, Sightings.None), cancellation);
        var copies = await Task.WhenAll(participants.Select((_, index) => Read(index, cancellation)));

        // An empty write confirms that no participant was replaced or cleared while it was read.
        await AskAll(new WriteRequest(ensemble.Id, proposal, 0, [], Sightings.None), cancellation);
        var merged = MergedLog.Of(_shown.Max(shown => shown.Begin), copies.SelectMany(rows => rows));
        var writes = LogBatches.Split(merged.Begin, merged.Actions, BatchSize)
            .Select(batch => new WriteRequest(ensemble.Id, proposal, batch.First, [.. batch.Actions], Sightings.None))
            .ToList();
        foreach (var write in writes)
            await AskAll(write, cancellation);
        foreach (var write in writes)
            await AskAll(new LearnRequest(ensemble.Log, proposal, write.First, write.Actions, Sightings.None), cancellation);

        // A member that took no part may hold another history. A sighting that it cannot match keeps it from voting until it is healed.
        var absent = ensemble.Members.Except(participants.Select(participant => participant.Replica.Name))
            .Aggregate(Sightings.None, (seen, name) => seen.Merge(new Sighting(name, new Incarnation(proposal, draw()), 0)));
        await Task.WhenAll(participants.Select((_, index) => Ask(index, new ResumeRequest(draw(), absent), cancellation)));
    }

    private async Task<List<PositionRow>> Read(int index, CancellationToken cancellation)
    {
        var rows = new List<PositionRow>();
        for (var from = _shown.Max(shown => shown.Begin); from <= _shown[index].End; from += BatchSize)
            rows.AddRange(await participants[index].Replica.Read(from, from + BatchSize - 1, cancellation));
        return rows;
    }

    private Task AskAll(LogRequest step, CancellationToken cancellation) =>
        Task.WhenAll(participants.Select((_, index) => Ask(index, step, cancellation)));

    private async Task Ask(int index, LogRequest step, CancellationToken cancellation)
    {
        var (replica, shown) = (participants[index].Replica, _shown[index]);
        var reply = await replica.Ask(new RepairRequest(ensemble.Id, shown.Incarnation, shown.Changes, proposal, step), cancellation);
        if (reply is not (LogReply.Accepted or LogReply.Promised) || reply.ChangesBefore < shown.Changes)
            throw new NoQuorumException($"{replica.Name} changed while the replicas of the log were being brought back; try again.");
        _shown[index] = reply.Metadata;
    }
}
