using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.Schedulers;

/// <summary>Arranges queued calls so that the offers of a large cluster do not cost a round trip each.</summary>
internal static class CallRounds
{
    /// <summary>Keeps a call far below the default <c>--max_request_body</c>.</summary>
    public const int MaxIdsPerCall = 1000;

    /// <summary>
    /// The calls of a round may be sent at the same time. Answers to offers come first, because a kill must not overtake its launch, nor
    /// a revive the filter that it clears.
    /// </summary>
    public static List<SchedulerCallMessage>[] Of(IReadOnlyList<SchedulerCallMessage> calls) =>
    [
        [
            .. calls.Where(call => call.Accept is not null),
            .. from call in calls
               where call.Decline is not null
               group call.Decline by call.Decline!.Filters into alike
               from offers in alike.SelectMany(decline => decline.OfferIds).Chunk(MaxIdsPerCall)
               select Decline(offers, alike.Key),
        ],
        [.. calls.Where(call => call is { Accept: null, Decline: null })],
    ];

    public static SchedulerCallMessage Decline(IEnumerable<OfferId> offers, Filters? filters) =>
        new() { Type = SchedulerCallType.Decline, Decline = new() { OfferIds = [.. offers], Filters = filters } };
}
