namespace MesosOrleans.Log;

/// <summary>
/// Remembers how far this process has seen each replica get. Replicas keep sightings of each other, but only a witness outside them can
/// tell that a lone replica, or all replicas together, went back in time.
/// </summary>
internal sealed class LogWitness
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, Sightings> _logs = [];

    /// <summary>The sightings so far, by log ID. Take them before asking a replica, because answers overtake each other.</summary>
    public Dictionary<Guid, Sightings> Snapshot()
    {
        lock (_lock)
            return new(_logs);
    }

    public void Record(Guid log, Sighting sighting)
    {
        lock (_lock)
            _logs[log] = _logs.GetValueOrDefault(log, Sightings.None).Merge(sighting);
    }

    /// <summary>Wraps a replica so that its answers are recorded.</summary>
    public ILogReplica Watch(ILogReplica replica) => new WitnessedReplica(replica, this);

    private sealed class WitnessedReplica(ILogReplica replica, LogWitness witness) : ILogReplica
    {
        public string Name => replica.Name;

        public async Task<LogReply> Ask(LogRequest request, CancellationToken cancellation)
        {
            var reply = await replica.Ask(request, cancellation);
            Record(reply.Metadata);
            return reply;
        }

        public async Task<ReplicaMetadata> Describe(CancellationToken cancellation) => Record(await replica.Describe(cancellation));

        public Task<IReadOnlyList<PositionRow>> Read(long from, long to, CancellationToken cancellation) =>
            replica.Read(from, to, cancellation);

        public Task<IReadOnlyList<long>> Missing(long from, long to, int limit, CancellationToken cancellation) =>
            replica.Missing(from, to, limit, cancellation);

        private ReplicaMetadata Record(ReplicaMetadata shown)
        {
            if (shown.Status == ReplicaStatus.Voting)
                witness.Record(shown.Ensemble.Log, new Sighting(Name, shown.Incarnation, shown.Changes));
            return shown;
        }
    }
}
