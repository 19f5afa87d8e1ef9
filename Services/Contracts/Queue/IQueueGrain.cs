using System.Collections.Immutable;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>What waits, what was used, and what roles may ask of the queue. Only silos may call it.</summary>
[Alias("mesos.IQueueGrain")]
internal interface IQueueGrain : IGrainWithIntegerKey
{
    /// <summary>Reads the first entries that the principal may see, in the order of the queue.</summary>
    [Alias("ReadQueue")]
    Task<QueueView> ReadQueue(string? principal);

    /// <summary>Returns null if the run is no array, or its outcomes are not kept.</summary>
    [Alias("ReadIndices")]
    Task<IndexPage?> ReadIndices(IndexQuery query);

    /// <summary>Sums what the principal may see, from the start of that day in UTC.</summary>
    [Alias("ReadUsage")]
    Task<ImmutableArray<WorkUsage>> ReadUsage(string? principal, DateTimeOffset since);

    [Alias("ReadQueueGrants")]
    Task<ImmutableArray<QueueGrant>> ReadQueueGrants();

    /// <summary>Null removes the role's grant.</summary>
    [Alias("SetQueueGrant"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> SetQueueGrant(string role, QueueGrant? grant);
}

internal static class QueueGrainKey
{
    public static IQueueGrain Queue(this IGrainFactory grains) => grains.GetGrain<IQueueGrain>(0);
}

/// <summary><c>Total</c> counts all entries that the reader may see, also beyond <c>Entries</c>.</summary>
[GenerateSerializer, Immutable, Alias("mesos.QueueView")]
internal sealed record QueueView([property: Id(0)] ImmutableArray<QueueEntry> Entries, [property: Id(1)] int Total);

/// <summary>A service or job with tasks that have yet to start.</summary>
[GenerateSerializer, Immutable, Alias("mesos.QueueEntry")]
internal sealed record QueueEntry
{
    /// <summary>Without a leading slash.</summary>
    [Id(0)]
    public required string Name { get; init; }

    [Id(1)]
    public bool IsJob { get; init; }

    [Id(2)]
    public required string Role { get; init; }

    [Id(3)]
    public int Priority { get; init; }

    [Id(4)]
    public int Tasks { get; init; }

    [Id(5)]
    public DateTimeOffset Since { get; init; }

    /// <summary>From 1, among all teams' work. Null for work that waits for something else than room.</summary>
    [Id(6)]
    public int? Position { get; init; }

    /// <summary>What the work's holds wait for. Null without a hold.</summary>
    [Id(7)]
    public string? HoldReason { get; init; }

    [Id(8)]
    public ImmutableArray<string> HeldHosts { get => field.IsDefault ? [] : field; init; }
}
