using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using MesosOrleans.Log;

namespace MesosOrleans.Silo.ReplicatedLog;

/// <summary>
/// What an operator wants changed about the log's replicas, and what came of it: for <c>mesos log</c>, and for a silo that is asked to. It takes
/// the log over for a moment, again and again if the registrar takes it back; that one finds the new ensemble when it recovers.
/// </summary>
/// <param name="Change">One of <see cref="Changes"/>.</param>
/// <param name="Replica">Its name, or its connection string.</param>
internal sealed record EnsembleOrder(string Change, string Replica)
{
    public const string Add = "add", Remove = "remove", Reset = "reset";

    // A registrar that was demoted comes back within its second; who tries at once, always, would not let it.
    private const int PauseLeastMilliseconds = 100;
    private const int PauseMostMilliseconds = 700;

    public static ImmutableArray<string> Changes { get; } = [Add, Remove, Reset];

    /// <summary>As <c>mesos log status</c> calls it.</summary>
    /// <exception cref="Storage.StoreException">It is no replica.</exception>
    public string Name => PostgresReplicasStore.NameOf(Replica);

    /// <summary>Does it, and ends when it is done.</summary>
    /// <param name="flags">Where the log is, as a silo's.</param>
    /// <param name="waits">Told once of each reason why it takes longer.</param>
    /// <param name="cancellation">What was begun is gone on with when the same is wanted again.</param>
    /// <returns><c>replica</c>, and the ensemble: <c>version</c>, <c>quorum</c>, <c>members</c>; for one that was reset <c>votes</c>.</returns>
    /// <exception cref="EnsembleChangeException">Something would be lost; nothing was changed.</exception>
    /// <exception cref="Storage.StoreException">The log has one replica for ever, or a database cannot be used.</exception>
    public async Task<JsonObject> Carry(FlagValues flags, Action<string> waits, CancellationToken cancellation)
    {
        await using var log = OpenLog.ToChange(flags, Replica);
        var said = new HashSet<string>();
        var change = new EnsembleChange(
            log.Directory,
            log.Replica,
            Guid.NewGuid,
            TimeProvider.System,
            token => Task.Delay(Random.Shared.Next(PauseLeastMilliseconds, PauseMostMilliseconds), token),
            reason =>
            {
                // A registrar that takes the log back is no news each time.
                if (reason is NoQuorumException && said.Add(reason.Message))
                    waits(reason.Message);
            });
        switch (Change)
        {
            case Add:
                return Json(await change.Add(Name, cancellation));
            case Remove:
                return Json(await change.Remove(Name, cancellation));
            default:
                await change.Reset(Name, cancellation);
                return new JsonObject { ["replica"] = Name, ["votes"] = true };
        }
    }

    /// <summary>For people, what <see cref="Carry"/> has answered.</summary>
    public string Sentence(JsonObject done) => Change switch
    {
        Add => $"{Name} is a replica of the log. {Summary(done)}\nName it in --log_replicas of every silo at its next start, so that the log is found also when the others are gone.",
        Remove => $"{Name} is no longer a replica of the log. {Summary(done)}\n"
            + "Take it out of --log_replicas of every silo at its next start; then its database can be dropped.",
        _ => $"{Name} has learned the log anew from the others, and votes.",
    };

    private JsonObject Json(Ensemble now) => new()
    {
        ["replica"] = Name,
        ["version"] = now.Version,
        ["quorum"] = now.Quorum,
        ["members"] = new JsonArray([.. now.Members.Select(name => (JsonNode)name)]),
    };

    private static string Summary(JsonObject now)
    {
        var members = now["members"]!.AsArray();
        return $"Version {now["version"]}: {now["quorum"]} of {members.Count} decide, {string.Join(", ", members)}.";
    }
}
