using MesosOrleans.Log;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Storage;
using Orleans.Serialization;

namespace MesosOrleans.Silo.ReplicatedLog;

/// <summary>Reads the registry straight from the replicas. It holds no election, so a running registrar is not disturbed.</summary>
internal static class OfflineRegistry
{
    private static readonly ServiceProvider Serializers = new ServiceCollection().AddSerializer().BuildServiceProvider();

    public static RegistryCodecStore Entries { get; } = new(Serializers.GetRequiredService<Serializer<SlaveInfo>>());

    public static RecordCodec Records { get; } = new(Serializers.GetRequiredService<Serializer>());

    /// <summary>Has every change that was acknowledged before the call, and perhaps the one that was being written.</summary>
    /// <exception cref="StoreException">No quorum votes, so acknowledged changes could be missing.</exception>
    public static async Task<Registry> Read(LogInspection log, CancellationToken cancellation)
    {
        while (true)
        {
            var before = await log.Report(cancellation);
            if (!before.Decides)
            {
                throw new StoreException($"the registry cannot be read; see 'mesos log status'. {LogReportText.Summary(before)}");
            }

            var voters = VotersOf(before);
            var rows = await log.Read([.. voters.Select(voter => voter.Name)], before.Begin, before.End, cancellation)
                .ToListAsync(cancellation);
            // A truncation, or the reset of a replica, may have deleted rows during the read.
            var after = await log.Report(cancellation);
            if (after.Begin == before.Begin && voters.IsSubsetOf(VotersOf(after)))
            {
                var entries = rows.Select(row => row.Action).OfType<LogAction.Append>().Select(append => Entries.Decode(append.Data));
                return RegistryReplay.Replay([.. entries], truncated: before.Begin > 0).Registry;
            }
        }
    }

    /// <summary>Null if no silo of format version 2 has led yet.</summary>
    public static string? ClusterIdOf(Registry registry) => Records.Get(registry.Records, RecordKinds.Cluster);

    private static HashSet<(string Name, Incarnation Life)> VotersOf(LogReport report) =>
        [.. report.Replicas.Where(replica => replica.Votes(report.Ensemble)).Select(voter => (voter.Name, voter.Metadata!.Incarnation))];
}
